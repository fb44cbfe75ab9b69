command_sources += files(
  'lint_conf.cpp',
  'lint_file.cpp',
  'lint_group.cpp',
  'lint_json.cpp',
  'lint_k8s.cpp',
  'lint_losses.cpp',
)
