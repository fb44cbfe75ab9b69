real_world_sources += files(
  'installation.cpp',
  'jdk_search.cpp',
  'own_programs.cpp',
  'search_path.cpp',
  'world_functions.cpp',
  'world_options.cpp',
)
