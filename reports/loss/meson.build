checker_sources += files(
  'explain.cpp',
  'harm_causes.cpp',
  'kinds.cpp',
  'loss.cpp',
  'message_life.cpp',
  'provenance.cpp',
  'stopped_files.cpp',
  'windows.cpp',
)
