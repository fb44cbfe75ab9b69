real_world_sources += files(
  'jar_support.cpp',
  'jar_world.cpp',
  'traced_jvm.cpp',
  'traced_server.cpp',
)
