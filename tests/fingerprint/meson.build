# tools/test compares what this prints between builds; the test here compares it with itself.
fingerprint_lib = static_library('fingerprint',
  'crowd.cpp',
  'drill_runs.cpp',
  'file_node.cpp',
  'mail_node.cpp',
  'main.cpp',
  'stream_node.cpp',
  dependencies: [simulator_deps, source_root_dep],
  build_by_default: false)
fingerprint_exe = executable('drydock-fingerprint',
  link_whole: simulator_libs + registry_lib + fingerprint_lib,
  build_by_default: false)

test('fingerprint-verify', fingerprint_exe,
  args: ['--verify', '--jobs', '2'], suite: 'fingerprint', timeout: 600)
