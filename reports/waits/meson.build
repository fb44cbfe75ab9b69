checker_sources += files(
  'waits.cpp',
)
