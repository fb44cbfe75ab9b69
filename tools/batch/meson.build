sqlite_deps = [compiler.find_library('SQLiteCpp'), dependency('sqlite3')]
tools_batch_deps = [tools_support_dep, scenarios_world_sim_dep, json_dep, sqlite_deps]
tools_batch_lib = static_library('tools-batch',
  'advice.cpp',
  'exploration_report.cpp',
  'explorer.cpp',
  'failure_folders.cpp',
  'memory_limit.cpp',
  'repro_file.cpp',
  'run_database.cpp',
  'run_spool.cpp',
  'runs.cpp',
  'trial_pool.cpp',
  'worker_pool.cpp',
  dependencies: tools_batch_deps,
  include_directories: root_include)
tools_batch_dep = declare_dependency(link_with: tools_batch_lib, dependencies: tools_batch_deps)
