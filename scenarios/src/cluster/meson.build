run_sources += files(
  'actions.cpp',
  'cluster.cpp',
  'elected_deployment.cpp',
  'event_log.cpp',
  'nodes.cpp',
  'preparation.cpp',
  'programs.cpp',
  'recovery_watch.cpp',
  'selectors.cpp',
  'supervisor.cpp',
  'upgrades.cpp',
  'vitals.cpp',
)
