checker_sources += files(
  'latency.cpp',
)
