checker_sources += files(
  'needless_scan.cpp',
  'outage_timeline.cpp',
  'recovery.cpp',
  'rto.cpp',
  'stages.cpp',
  'steady.cpp',
)
