reports_delivery_lib = static_library('reports-delivery',
  'deferred.cpp',
  'delivery.cpp',
  'held_copies.cpp',
  'ledger.cpp',
  dependencies: reports_record_dep,
  include_directories: root_include)
reports_delivery_dep = declare_dependency(link_with: reports_delivery_lib,
  dependencies: reports_record_dep)
