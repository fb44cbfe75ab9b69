# Brokers need only the protocol.
controller_protocol_lib = static_library('controller-protocol',
  'protocol.cpp',
  dependencies: wire_dep,
  include_directories: root_include)
controller_protocol_dep = declare_dependency(link_with: controller_protocol_lib, dependencies: wire_dep)
controller_deps = [controller_protocol_dep, nameserver_dep, raft_dep]
controller_lib = static_library('controller',
  'controller.cpp',
  'decisions.cpp',
  'liveness.cpp',
  'log_event.cpp',
  'replica_table.cpp',
  dependencies: controller_deps,
  include_directories: root_include)
controller_dep = declare_dependency(link_with: controller_lib, dependencies: controller_deps)
engine_archives += [controller_protocol_lib, controller_lib]
