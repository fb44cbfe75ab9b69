checker_sources += files(
  'coverage.cpp',
)
