engine_replication_sources += files(
  'agent.cpp',
  'agent_link.cpp',
  'agent_protocol.cpp',
  'agent_reservation.cpp',
  'agent_volume.cpp',
  'lease_block.cpp',
  'machine.cpp',
  'name_server_watch.cpp',
  'probe_area.cpp',
  'prober.cpp',
  'reachability.cpp',
  'transitions.cpp',
)
