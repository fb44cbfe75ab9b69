fencing_lib = static_library('fencing',
  'agent.cpp',
  'agent_link.cpp',
  'agent_protocol.cpp',
  'agent_reservation.cpp',
  'agent_volume.cpp',
  'lease_block.cpp',
  'machine.cpp',
  'probe_area.cpp',
  'prober.cpp',
  'transitions.cpp',
  dependencies: wire_dep,
  include_directories: root_include)
fencing_dep = declare_dependency(link_with: fencing_lib, dependencies: wire_dep)
engine_archives += fencing_lib
