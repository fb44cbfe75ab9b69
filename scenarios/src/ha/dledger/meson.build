run_sources += files(
  'dledger_deployment.cpp',
  'dledger_mode.cpp',
)
