# The library needs only the first of these.
traced_sources += files('traced_node.cpp')
untraced_sources += files('traced_node.cpp')
real_world_sources += files(
  'archive_cache.cpp',
  'drill_node.cpp',
  'isa_level.cpp',
  'jvm_profile.cpp',
  'platform.cpp',
)
