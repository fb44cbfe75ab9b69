reports_liveness_lib = static_library('reports-liveness',
  'healing.cpp',
  'liveness.cpp',
  dependencies: reports_record_dep,
  include_directories: root_include)
reports_liveness_dep = declare_dependency(link_with: reports_liveness_lib, dependencies: reports_record_dep)
