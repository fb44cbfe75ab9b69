faults_sources += files(
  'scheduler.cpp',
)
