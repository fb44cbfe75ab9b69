subdir('fidelity')
subdir('support')
subdir('store')
subdir('batch')
subdir('remote')
subdir('cluster_file')
subdir('compare')
subdir('confirm')
subdir('validate')
subdir('node')
subdir('hosts')
# tests/fuzz calls the commands that inspect stores, so they are not in the unit that has main().
batch_sources += files(
  'cli/store_diff.cpp',
  'cli/store_dump.cpp',
  'cli/store_query.cpp',
  'cli/store_recover.cpp',
)
