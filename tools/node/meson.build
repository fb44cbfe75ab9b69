real_world_sources += files(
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
)
