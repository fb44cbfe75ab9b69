checker_sources += files(
  'attempts.cpp',
  'checkers.cpp',
  'takeovers.cpp',
)
