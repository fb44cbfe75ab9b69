run_sources += files(
  'audit.cpp',
  'deferred_record.cpp',
  'index_check.cpp',
  'log_walk.cpp',
  'queue_check.cpp',
  'queue_entry.cpp',
  'queue_files.cpp',
  'record_audit.cpp',
  'record_decoder.cpp',
)
