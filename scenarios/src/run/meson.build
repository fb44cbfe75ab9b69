scenarios_run_deps = [scenarios_audit_dep, scenarios_ha_dep, reports_delivery_dep,
  reports_evidence_dep, reports_groups_dep, reports_latency_dep, reports_order_dep, reports_replicas_dep]
scenarios_run_lib = static_library('scenarios-run',
  'deferred_result.cpp',
  'disk_meter.cpp',
  'drill_run.cpp',
  'heal_watch.cpp',
  'read_back.cpp',
  'result.cpp',
  dependencies: scenarios_run_deps,
  include_directories: root_include)
scenarios_run_dep = declare_dependency(link_with: scenarios_run_lib, dependencies: scenarios_run_deps)
