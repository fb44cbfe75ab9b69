tools_store_deps = [tools_support_dep, broker_dep, scenarios_audit_dep, scenarios_drill_dep, json_dep]
tools_store_lib = static_library('tools-store',
  'dump_parts.cpp',
  'files.cpp',
  'index_check.cpp',
  'overlay.cpp',
  'recovery_watch.cpp',
  'shape.cpp',
  'start.cpp',
  'start_check.cpp',
  'state.cpp',
  'state_file_check.cpp',
  'verify.cpp',
  'walk.cpp',
  dependencies: tools_store_deps,
  include_directories: root_include)
tools_store_dep = declare_dependency(link_with: tools_store_lib, dependencies: tools_store_deps)
