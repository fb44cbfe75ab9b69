checker_sources += files(
  'groups.cpp',
)
