engine_replication_sources += files(
  'controller.cpp',
  'decisions.cpp',
  'liveness.cpp',
  'log_event.cpp',
  'protocol.cpp',
  'replica_table.cpp',
)
