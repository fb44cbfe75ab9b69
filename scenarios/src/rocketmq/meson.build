real_world_sources += files(
  'client_dialogue.cpp',
  'consumed_queues.cpp',
  'controller_lines.cpp',
  'entry_follower.cpp',
  'first_leader.cpp',
  'java_command.cpp',
  'limits.cpp',
  'log_follower.cpp',
  'server_events.cpp',
)
