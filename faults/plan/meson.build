faults_sources += files(
  'catalogue.cpp',
  'disk_trouble.cpp',
  'fault.cpp',
)
