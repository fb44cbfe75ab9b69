checker_sources += files(
  'checks.cpp',
  'facts.cpp',
  'progress.cpp',
)
