reports_coverage_lib = static_library('reports-coverage',
  'coverage.cpp',
  dependencies: reports_record_dep,
  include_directories: root_include)
reports_coverage_dep = declare_dependency(link_with: reports_coverage_lib, dependencies: reports_record_dep)
