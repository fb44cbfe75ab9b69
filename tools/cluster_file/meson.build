command_sources += files(
  'apply.cpp',
  'cluster_file.cpp',
  'import.cpp',
  'jvm_flags.cpp',
  'manifest.cpp',
  'manifest_import.cpp',
  'manifest_lint.cpp',
  'manifest_start.cpp',
  'sysctl.cpp',
  'yaml_tree.cpp',
)
