boost_dep = dependency('boost', version: '>= 1.81')
liburing_dep = dependency('liburing', version: '>= 2.3')
threads_dep = dependency('threads')

linux_lib = static_library('linux',
  'block_device.cpp',
  'clock.cpp',
  'descriptor.cpp',
  'errors.cpp',
  'executor.cpp',
  'file.cpp',
  'file_system.cpp',
  'guarded_copy.cpp',
  'io_operation.cpp',
  'lane.cpp',
  'mailbox.cpp',
  'mapped_file.cpp',
  'network.cpp',
  'operations.cpp',
  'path_calls.cpp',
  'process.cpp',
  'processes.cpp',
  'ring.cpp',
  'services.cpp',
  'shared_descriptor.cpp',
  'stand_in.cpp',
  'stream.cpp',
  'thread_setup.cpp',
  'world.cpp',
  dependencies: [runtime_dep, boost_dep, liburing_dep, threads_dep],
  include_directories: root_include)
linux_dep = declare_dependency(link_with: linux_lib,
  dependencies: [runtime_dep, liburing_dep, threads_dep])

subdir('nvme')
