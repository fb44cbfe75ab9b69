checker_sources += files(
  'expect.cpp',
  'metrics.cpp',
  'sources.cpp',
)
