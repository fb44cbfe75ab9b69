tools_remote_deps = [tools_support_dep, scenarios_drill_dep, json_dep]
tools_remote_lib = static_library('tools-remote',
  'engines.cpp',
  'shards.cpp',
  'work_directory.cpp',
  # This code mostly waits, so optimising it would only slow the build.
  cpp_args: '-O0',
  dependencies: tools_remote_deps,
  include_directories: root_include)
tools_remote_dep = declare_dependency(link_with: tools_remote_lib, dependencies: tools_remote_deps)
