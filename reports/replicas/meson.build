checker_sources += files(
  'replicas.cpp',
)
