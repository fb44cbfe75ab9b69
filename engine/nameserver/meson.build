engine_replication_sources += files(
  'name_server.cpp',
  'route_table.cpp',
)
