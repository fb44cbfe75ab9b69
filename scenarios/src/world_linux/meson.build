# JVMs preload this library, so it must not need the runtime of a sanitizer.
host_sockets = shared_module('host-sockets', 'rocketmq/host_sockets.cpp',
  override_options: ['b_sanitize=none', 'b_coverage=false', 'b_lto=false', 'debug=false'])
embedded_for_rocketmq = custom_target('embedded_for_rocketmq',
  command: [python3_of_build, files('rocketmq/embed.py'), '@OUTPUT@', '@INPUT@'],
  input: [host_sockets, 'rocketmq/java/Client.java', 'rocketmq/java/Consumer.java',
    'rocketmq/java/FixedRoute.java', 'rocketmq/java/Listener.java', 'rocketmq/java/PopConsumer.java',
    'rocketmq/java/Producer.java', 'rocketmq/java/Reader.java'],
  output: 'embedded_for_rocketmq.cpp')
embedded_sources += embedded_for_rocketmq
real_world_sources += files(
  'channel.cpp',
  'drill_server.cpp',
  'linux_disks.cpp',
  'linux_drill_world.cpp',
  'linux_host.cpp',
  'linux_memory.cpp',
  'linux_runner.cpp',
  'linux_support.cpp',
  'loopback_block.cpp',
  'rocketmq/aged_files.cpp',
  'rocketmq/client_classes.cpp',
  'rocketmq/java_client.cpp',
  'rocketmq/java_reader.cpp',
  'rocketmq/java_server.cpp',
  'rocketmq/jvm.cpp',
  'rocketmq/recovery_run.cpp',
  'rocketmq/rocketmq_runner.cpp',
  'rocketmq/rocketmq_support.cpp',
  'scratch_directory.cpp',
  'serve_program.cpp',
  'server_launch.cpp',
  'server_processes.cpp',
)
