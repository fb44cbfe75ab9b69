reports_fencing_lib = static_library('reports-fencing',
  'attempts.cpp',
  'checkers.cpp',
  'takeovers.cpp',
  dependencies: reports_record_dep,
  include_directories: root_include)
reports_fencing_dep = declare_dependency(link_with: reports_fencing_lib, dependencies: reports_record_dep)
