real_world_sources += files(
  'command_line.cpp',
  'command_run.cpp',
  'commands.cpp',
  'jar_archive.cpp',
)
