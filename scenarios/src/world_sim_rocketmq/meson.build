real_world_sources += files(
  'archive_cache.cpp',
  'class_archive.cpp',
  'isa_level.cpp',
  'jar_support.cpp',
  'jar_world.cpp',
  'traced_client.cpp',
  'traced_jvm.cpp',
  'traced_run.cpp',
  'traced_server.cpp',
)
