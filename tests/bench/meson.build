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
  dependencies: product_dep,
  build_by_default: false)

executable('bench-kernel',
  'kernel/bulk_link.cpp',
  'kernel/main.cpp',
  'kernel/pp_timers.cpp',
  'kernel/raft_hb.cpp',
  'kernel/raft_stream.cpp',
  'kernel/timers_only.cpp',
  dependencies: product_dep,
  build_by_default: false)

executable('bench-storage',
  'storage/main.cpp',
  dependencies: product_dep,
  build_by_default: false)

executable('bench-store',
  'store/main.cpp',
  dependencies: product_dep,
  build_by_default: false)

executable('bench-stack',
  'stack/main.cpp',
  cpp_args: '-DDRYDOCK_SOURCE_ROOT="@0@"'.format(meson.project_source_root()),
  dependencies: product_dep,
  build_by_default: false)

executable('bench-checkers',
  'checkers/main.cpp',
  dependencies: product_dep,
  build_by_default: false)

executable('bench-linux-io',
  'linux_io/main.cpp',
  dependencies: product_dep,
  build_by_default: false)

executable('bench-snapshot',
  'snapshot/main.cpp',
  dependencies: product_dep,
  build_by_default: false)

executable('bench-fidelity',
  '../../tools/fidelity/bench.cpp',
  dependencies: product_dep,
  build_by_default: false)
