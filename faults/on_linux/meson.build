linux_sources += files(
  'child_process.cpp',
  'linux_injector.cpp',
  'linux_timeline.cpp',
  'memory_group.cpp',
  'private_network.cpp',
  'system_tool.cpp',
)
