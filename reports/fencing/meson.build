checker_sources += files(
  'attempts.cpp',
  'checkers.cpp',
  'handovers.cpp',
  'takeovers.cpp',
)
