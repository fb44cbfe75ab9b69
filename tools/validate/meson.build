tools_validate_deps = [tools_support_dep, linux_nvme_dep, sim_fs_dep, sim_profiles_dep,
  dependency('blkid')]
tools_validate_lib = static_library('tools-validate',
  'checks.cpp',
  'command.cpp',
  'device_path.cpp',
  'latency.cpp',
  'linux_path.cpp',
  'matching.cpp',
  'path.cpp',
  'remote_path.cpp',
  'session.cpp',
  'simulated.cpp',
  'summary.cpp',
  dependencies: tools_validate_deps,
  include_directories: root_include)
tools_validate_dep = declare_dependency(link_with: tools_validate_lib,
  dependencies: tools_validate_deps)
