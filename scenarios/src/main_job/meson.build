command_sources += files(
  'changes.cpp',
  'cluster.cpp',
  'conf_file.cpp',
  'controller_file.cpp',
  'drill.cpp',
  'grouping.cpp',
  'ha_comparison.cpp',
  'quarterly.cpp',
)
