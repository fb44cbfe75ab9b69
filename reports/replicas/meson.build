checker_sources += files(
  'copy_check.cpp',
  'replicas.cpp',
)
