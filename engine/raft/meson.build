raft_lib = static_library('raft',
  'dledger_formats.cpp',
  'dledger_wire.cpp',
  'raft_core.cpp',
  'raft_election.cpp',
  'raft_file_log.cpp',
  'raft_node.cpp',
  'raft_replication.cpp',
  'raft_state_files.cpp',
  'raft_transfer.cpp',
  dependencies: wire_dep,
  include_directories: root_include)
raft_dep = declare_dependency(link_with: raft_lib, dependencies: wire_dep)
engine_archives += raft_lib
