checker_sources += files(
  'cause.cpp',
  'detailed_stage.cpp',
  'expiry.cpp',
  'log_origins.cpp',
  'names.cpp',
  'notes.cpp',
  'numbers.cpp',
  'packed_table.cpp',
  'released_lists.cpp',
  'shell_word.cpp',
  'trace.cpp',
  'worlds.cpp',
)
