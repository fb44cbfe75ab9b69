# Benchmarks: one program per contestant, run and compared by tools/bench. Not part of the tests, nor
# of the default build. The peers (ns-3, SystemC, SimGrid) are compiled by tools/bench --peers against
# unpacked Debian packages; see README.md.
executable('bench-bare-heap',
  'bare_heap/bulk_link.cpp',
  'bare_heap/main.cpp',
  'bare_heap/pp_timers.cpp',
  'bare_heap/raft_hb.cpp',
  'bare_heap/timers_only.cpp',
  include_directories: root_include,
  build_by_default: false)

executable('bench-queues',
  'queues/main.cpp',
  dependencies: runtime_dep,
  include_directories: root_include,
  build_by_default: false)

executable('bench-kernel',
  'kernel/bulk_link.cpp',
  'kernel/main.cpp',
  'kernel/pp_timers.cpp',
  'kernel/raft_hb.cpp',
  'kernel/raft_stream.cpp',
  'kernel/timers_only.cpp',
  dependencies: sim_net_dep,
  include_directories: root_include,
  build_by_default: false)

executable('bench-storage',
  'storage/main.cpp',
  dependencies: sim_fs_dep,
  include_directories: root_include,
  build_by_default: false)

executable('bench-store',
  'store/main.cpp',
  dependencies: [store_dep, sim_fs_dep],
  include_directories: root_include,
  build_by_default: false)

executable('bench-stack',
  'stack/main.cpp',
  cpp_args: '-DDRYDOCK_SOURCE_ROOT="@0@"'.format(meson.project_source_root()),
  dependencies: [scenarios_world_sim_dep, json_dep],
  include_directories: root_include,
  build_by_default: false)

executable('bench-checkers',
  'checkers/main.cpp',
  dependencies: [scenarios_workload_dep, reports_loss_dep, reports_order_dep],
  include_directories: root_include,
  build_by_default: false)

executable('bench-linux-io',
  'linux_io/main.cpp',
  dependencies: linux_dep,
  include_directories: root_include,
  build_by_default: false)
