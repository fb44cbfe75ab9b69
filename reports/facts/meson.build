checker_sources += files(
  'checks.cpp',
  'facts.cpp',
  'key_index.cpp',
  'key_stages.cpp',
  'message_fate.cpp',
  'progress.cpp',
)
