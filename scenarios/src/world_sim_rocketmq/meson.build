real_world_sources += files(
  'class_archive.cpp',
  'jar_support.cpp',
  'jar_world.cpp',
  'log_witness.cpp',
  'traced_client.cpp',
  'traced_jvm.cpp',
  'traced_run.cpp',
  'traced_server.cpp',
)
