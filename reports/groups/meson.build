checker_sources += files(
  'groups.cpp',
  'hidden_attempts.cpp',
)
