scenarios_cluster_deps = [broker_dep, nameserver_dep, faults_schedule_dep, reports_liveness_dep,
  reports_loss_dep, reports_rto_dep, scenarios_workload_dep]
scenarios_cluster_lib = static_library('scenarios-cluster',
  'actions.cpp',
  'cluster.cpp',
  'elected_deployment.cpp',
  'event_log.cpp',
  'nodes.cpp',
  'preparation.cpp',
  'programs.cpp',
  'selectors.cpp',
  'supervisor.cpp',
  'vitals.cpp',
  dependencies: scenarios_cluster_deps,
  include_directories: root_include)
scenarios_cluster_dep = declare_dependency(link_with: scenarios_cluster_lib,
  dependencies: scenarios_cluster_deps)
