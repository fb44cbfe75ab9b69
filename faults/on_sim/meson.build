faults_sources += files(
  'effects.cpp',
)
