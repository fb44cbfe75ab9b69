checker_sources += files(
  'assertions.cpp',
  'checks.cpp',
  'facts.cpp',
  'key_index.cpp',
  'key_stages.cpp',
  'message_fate.cpp',
  'progress.cpp',
)
