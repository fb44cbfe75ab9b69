checker_sources += files(
  'groups.cpp',
  'missed_sends.cpp',
)
