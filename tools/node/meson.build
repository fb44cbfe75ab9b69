tools_node_deps = [tools_support_dep, linux_nvme_dep, fencing_dep, broker_dep, scenarios_ha_dep, json_dep,
  dependency('spdlog')]
tools_node_lib = static_library('tools-node',
  'audit_log.cpp',
  'brokers.cpp',
  'lease_partition.cpp',
  'node_access.cpp',
  'node_conf.cpp',
  'node_service.cpp',
  'serve_agent.cpp',
  'serve_prober.cpp',
  'step_log.cpp',
  'volume_control.cpp',
  # These processes take a few steps a second, so optimising them would only slow the build.
  cpp_args: '-O0',
  dependencies: tools_node_deps,
  include_directories: root_include)
tools_node_dep = declare_dependency(link_with: tools_node_lib, dependencies: tools_node_deps)
