checker_sources += files(
  'blame.cpp',
  'causes.cpp',
  'cold_reads.cpp',
  'diagnosis.cpp',
  'failed_sends.cpp',
)
