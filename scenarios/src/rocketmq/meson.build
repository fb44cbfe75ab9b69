# JVMs preload this library, so it must not need the runtime of a sanitizer or of C++.
host_sockets = shared_module('host-sockets', 'host_sockets.cpp',
  cpp_args: '-fno-exceptions', include_directories: root_include,
  override_options: ['b_sanitize=none', 'b_coverage=false', 'b_lto=false', 'debug=false'])
embedded_for_rocketmq = custom_target('embedded_for_rocketmq',
  command: [python3_of_build, files('embed.py'), '@OUTPUT@', '@INPUT@'],
  input: [host_sockets, 'java/Client.java', 'java/Consumer.java',
    'java/FixedRoute.java', 'java/Grpc.java', 'java/GrpcConsumer.java', 'java/GrpcProducer.java',
    'java/Launcher.java', 'java/Listener.java', 'java/PopConsumer.java', 'java/Producer.java',
    'java/Reader.java', 'java/Remoting.java', 'java/Schedule.java'],
  output: 'embedded_for_rocketmq.cpp')
embedded_sources += embedded_for_rocketmq
real_world_sources += files(
  'access_control.cpp',
  'broker_settings.cpp',
  'client_classes.cpp',
  'client_dialogue.cpp',
  'consumed_queues.cpp',
  'controller_lines.cpp',
  'entry_follower.cpp',
  'first_leader.cpp',
  'java_command.cpp',
  'limits.cpp',
  'log_follower.cpp',
  'machine_faults.cpp',
  'proxy_launch.cpp',
  'record_finder.cpp',
  'registrations.cpp',
  'replaced_keys.cpp',
  'scratch_directory.cpp',
  'server_events.cpp',
  'server_launch.cpp',
  'server_options.cpp',
)
