command_sources += files(
  'engines.cpp',
  'shards.cpp',
  'work_directory.cpp',
)
