batch_sources += files(
  'exploration_report.cpp',
  'explorer.cpp',
  'failure_folders.cpp',
  'huge_pages.cpp',
  'memory_limit.cpp',
  'repro_file.cpp',
  'run_batch.cpp',
  'run_database.cpp',
  'run_spool.cpp',
  'runs.cpp',
  'trial_pool.cpp',
  'worker_pool.cpp',
)
