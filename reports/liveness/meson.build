checker_sources += files(
  'healing.cpp',
  'liveness.cpp',
)
