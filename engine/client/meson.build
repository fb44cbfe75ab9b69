client_lib = static_library('client',
  'name_server_client.cpp',
  'producer.cpp',
  'pull_consumer.cpp',
  'queue_client.cpp',
  'queue_source.cpp',
  'queue_sweep.cpp',
  'rebalancer.cpp',
  'received_message.cpp',
  'route_cache.cpp',
  'routes.cpp',
  'send_back.cpp',
  'send_outcome.cpp',
  'slow_brokers.cpp',
  'transaction_client.cpp',
  dependencies: wire_dep,
  include_directories: root_include)
client_dep = declare_dependency(link_with: client_lib, dependencies: wire_dep)
engine_archives += client_lib
