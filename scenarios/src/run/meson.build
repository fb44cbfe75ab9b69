run_sources += files(
  'application_report.cpp',
  'application_run.cpp',
  'copy_audit.cpp',
  'deferred_result.cpp',
  'disk_meter.cpp',
  'drill_run.cpp',
  'fault_reach.cpp',
  'heal_watch.cpp',
  'ledger_report.cpp',
  'read_back.cpp',
  'repair.cpp',
  'result.cpp',
)
