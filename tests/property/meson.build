# Laws with random cases and shrinking. RapidCheck compiles slowly: few files. The gate runs a fixed
# seed; exploration sets RC_PARAMS itself.
gtest_dep = dependency('gtest', main: true)
rapidcheck_dep = compiler.find_library('rapidcheck')

test('property-runtime',
  executable('property-runtime',
    'scope_laws.cpp',
    dependencies: [sim_host_dep, gtest_dep, rapidcheck_dep]),
  suite: 'property', protocol: 'gtest', timeout: 300,
  env: {'RC_PARAMS': 'seed=20261130 max_success=4000'})

test('property-files',
  executable('property-files',
    'file_laws.cpp',
    '../support/file_model.cpp',
    dependencies: [sim_fs_dep, gtest_dep, rapidcheck_dep]),
  suite: 'property', protocol: 'gtest', timeout: 600,
  env: {'RC_PARAMS': 'seed=7 max_success=400 max_size=60'})

test('property-blocks',
  executable('property-blocks',
    'block_laws.cpp',
    dependencies: [sim_fs_dep, gtest_dep, rapidcheck_dep]),
  suite: 'property', protocol: 'gtest', timeout: 300,
  env: {'RC_PARAMS': 'seed=20261130 max_success=500'})

test('property-pages',
  executable('property-pages',
    'page_laws.cpp',
    dependencies: [sim_pagecache_dep, gtest_dep, rapidcheck_dep]),
  suite: 'property', protocol: 'gtest', timeout: 300,
  env: {'RC_PARAMS': 'seed=20261130 max_success=400 max_size=100'})

test('property-reservations',
  executable('property-reservations',
    'reservation_laws.cpp',
    dependencies: [sim_disk_dep, gtest_dep, rapidcheck_dep]),
  suite: 'property', protocol: 'gtest', timeout: 300,
  env: {'RC_PARAMS': 'seed=20261130 max_success=20000 max_size=80'})

test('property-fences',
  executable('property-fences',
    'fence_laws.cpp',
    dependencies: [sim_disk_dep, gtest_dep, rapidcheck_dep]),
  suite: 'property', protocol: 'gtest', timeout: 300,
  env: {'RC_PARAMS': 'seed=20261130 max_success=3000 max_size=300'})

test('property-probers',
  executable('property-probers',
    'prober_laws.cpp',
    dependencies: [fencing_dep, gtest_dep, rapidcheck_dep]),
  suite: 'property', protocol: 'gtest', timeout: 300,
  env: {'RC_PARAMS': 'seed=20261225 max_success=20000 max_size=40'})

test('property-codecs',
  executable('property-codecs',
    'codec_laws.cpp',
    dependencies: [broker_dep, gtest_dep, rapidcheck_dep]),
  suite: 'property', protocol: 'gtest', timeout: 600,
  env: {'RC_PARAMS': 'seed=7 max_success=400 max_size=60'})

test('property-streams',
  executable('property-streams',
    'stream_laws.cpp',
    dependencies: [sim_net_dep, gtest_dep, rapidcheck_dep]),
  suite: 'property', protocol: 'gtest', timeout: 600,
  env: {'RC_PARAMS': 'seed=7 max_success=5000 max_size=200'})

test('property-store',
  executable('property-store',
    'recovery_laws.cpp',
    'store_laws.cpp',
    dependencies: [store_dep, sim_host_dep, gtest_dep, rapidcheck_dep, dependency('zlib')]),
  suite: 'property', protocol: 'gtest', timeout: 600,
  env: {'RC_PARAMS': 'seed=20261130 max_success=500'})

test('property-plans',
  executable('property-plans',
    'plan_laws.cpp',
    cpp_args: '-DDRYDOCK_SOURCE_ROOT="@0@"'.format(meson.project_source_root()),
    dependencies: [scenarios_world_sim_dep, json_dep, gtest_dep, rapidcheck_dep]),
  suite: 'property', protocol: 'gtest', timeout: 600,
  env: {'RC_PARAMS': 'seed=20261130 max_success=50'})

test('property-broker',
  executable('property-broker',
    'broker_laws.cpp',
    dependencies: [broker_dep, sim_fs_dep, sim_net_dep, gtest_dep, rapidcheck_dep]),
  suite: 'property', protocol: 'gtest', timeout: 600,
  env: {'RC_PARAMS': 'seed=20261130 max_success=60 max_size=60'})

test('property-library',
  executable('property-library',
    custom_target('library_examples',
      command: [python3, '@INPUT@'],
      input: files('code_of_page.py', '../../docs/library.md'),
      capture: true,
      output: 'library_examples.cpp'),
    dependencies: [scenarios_world_sim_dep, gtest_dep, rapidcheck_dep]),
  suite: 'property', protocol: 'gtest', timeout: 300,
  env: {'RC_PARAMS': 'seed=20261130 max_success=30'})
