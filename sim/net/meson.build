sim_sources += files(
  'connection.cpp',
  'handshake.cpp',
  'host_stack.cpp',
  'link.cpp',
  'listener.cpp',
  'network.cpp',
  'polling.cpp',
  'process_network.cpp',
  'receiver.cpp',
  'sender.cpp',
  'socket.cpp',
  'stream.cpp',
)
