reports_replicas_lib = static_library('reports-replicas',
  'replicas.cpp',
  dependencies: reports_record_dep,
  include_directories: root_include)
reports_replicas_dep = declare_dependency(link_with: reports_replicas_lib, dependencies: reports_record_dep)
