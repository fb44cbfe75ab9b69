checker_sources += files(
  'causes.cpp',
  'diagnosis.cpp',
  'failed_sends.cpp',
)
