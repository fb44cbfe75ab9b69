tools_confirm_deps = [tools_batch_dep, scenarios_world_linux_dep, reports_agreement_dep]
tools_confirm_lib = static_library('tools-confirm',
  'installation.cpp',
  'real_runs.cpp',
  dependencies: tools_confirm_deps,
  include_directories: root_include)
tools_confirm_dep = declare_dependency(link_with: tools_confirm_lib, dependencies: tools_confirm_deps)
