checker_sources += files(
  'blame.cpp',
  'broker_waits.cpp',
  'cold_reads.cpp',
  'diagnosis.cpp',
  'failed_sends.cpp',
  'troubles.cpp',
)
