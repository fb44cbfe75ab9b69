sim_sources += files(
  'cores.cpp',
  'host.cpp',
  'host_clock.cpp',
  'host_memory.cpp',
  'jvm.cpp',
  'jvm_files.cpp',
  'kernel_profile.cpp',
  'process.cpp',
  'processes.cpp',
  'services.cpp',
)
