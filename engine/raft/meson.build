engine_replication_sources += files(
  'dledger_formats.cpp',
  'dledger_wire.cpp',
  'raft_core.cpp',
  'raft_election.cpp',
  'raft_file_log.cpp',
  'raft_node.cpp',
  'raft_replication.cpp',
  'raft_state_files.cpp',
  'raft_transfer.cpp',
)
