checker_sources += files(
  'consumer_wait.cpp',
  'degradation.cpp',
  'needless_scan.cpp',
  'outage_timeline.cpp',
  'recovery.cpp',
  'rto.cpp',
  'silences.cpp',
  'stages.cpp',
  'steady.cpp',
  'unstorable.cpp',
)
