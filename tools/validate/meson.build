real_world_sources += files(
  'checks.cpp',
  'command.cpp',
  'device_path.cpp',
  'inspect.cpp',
  'latency.cpp',
  'linux_path.cpp',
  'matching.cpp',
  'path.cpp',
  'remote_path.cpp',
  'session.cpp',
  'simulated.cpp',
  'summary.cpp',
)
