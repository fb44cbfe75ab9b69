types_lib = static_library('types',
  'behaviour.cpp',
  'bytes.cpp',
  'ensure.cpp',
  'events.cpp',
  'fence_steps.cpp',
  'json_input.cpp',
  'memory_pool.cpp',
  'nearest_name.cpp',
  'release.cpp',
  'result.cpp',
  'run_properties.cpp',
  'seeded_bugs.cpp',
  'wait_place.cpp',
  'written_quantity.cpp',
  include_directories: root_include)
types_dep = declare_dependency(link_with: types_lib, include_directories: root_include)
engine_archives += types_lib
