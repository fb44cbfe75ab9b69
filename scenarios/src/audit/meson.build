deflate_dep = dependency('libdeflate')
scenarios_audit_lib = static_library('scenarios-audit',
  'audit.cpp',
  'deferred_record.cpp',
  'index_check.cpp',
  'log_walk.cpp',
  'queue_check.cpp',
  'queue_entry.cpp',
  'queue_files.cpp',
  'record_audit.cpp',
  'record_decoder.cpp',
  dependencies: [runtime_dep, reports_record_dep, scenarios_workload_dep, deflate_dep],
  include_directories: root_include)
scenarios_audit_dep = declare_dependency(link_with: scenarios_audit_lib,
  dependencies: [runtime_dep, reports_record_dep, scenarios_workload_dep, deflate_dep])
