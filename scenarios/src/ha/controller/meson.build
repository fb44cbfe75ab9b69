run_sources += files(
  'controlled_deployment.cpp',
  'controller_mode.cpp',
  'controller_section.cpp',
  'election_log.cpp',
  'election_request.cpp',
)
spec_sources += files('controller_cluster.cpp')
