reports_record_lib = static_library('reports-record',
  'detailed_stage.cpp',
  'expiry.cpp',
  'log_origins.cpp',
  'names.cpp',
  'numbers.cpp',
  'packed_table.cpp',
  'shell_word.cpp',
  'trace.cpp',
  dependencies: [types_dep, fmt_dep],
  include_directories: root_include)
reports_record_dep = declare_dependency(link_with: reports_record_lib, dependencies: [types_dep, fmt_dep])
