replication_lib = static_library('replication',
  'registry.cpp',
  'classic/classic_replication.cpp',
  'classic/ha_frames.cpp',
  'classic/ha_link.cpp',
  'classic/ha_master.cpp',
  'classic/ha_slave.cpp',
  dependencies: [store_dep, fmt_dep],
  include_directories: root_include)
replication_dep = declare_dependency(link_with: replication_lib, dependencies: store_dep)
engine_archives += replication_lib
