raft_lib = static_library('raft',
  'raft_node.cpp',
  dependencies: wire_dep,
  include_directories: root_include)
raft_dep = declare_dependency(link_with: raft_lib, dependencies: wire_dep)
engine_archives += raft_lib
