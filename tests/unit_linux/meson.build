# Only what a contract that both worlds keep can't state: threads, rings, signals, errno values.
test('unit-linux',
  executable('unit-linux',
    'block_device.cpp',
    'broker.cpp',
    'errors.cpp',
    'executor.cpp',
    'files.cpp',
    'mapped.cpp',
    'network.cpp',
    'operations.cpp',
    'process.cpp',
    'processes.cpp',
    'refused_ring.cpp',
    'route.cpp',
    'stand_in.cpp',
    dependencies: [broker_dep, nameserver_dep, client_dep, linux_dep, gtest_dep, unoptimised_dep],
    build_by_default: false),
  suite: 'unit', protocol: 'gtest', timeout: 300)

test('unit-nvme',
  executable('unit-nvme', 'nvme.cpp',
    dependencies: [linux_nvme_dep, gtest_dep, unoptimised_dep],
    build_by_default: false),
  suite: 'unit', protocol: 'gtest')

test('unit-batch',
  executable('unit-batch', 'batch.cpp',
    dependencies: [tools_batch_dep, gtest_dep, unoptimised_dep],
    build_by_default: false),
  suite: 'unit', protocol: 'gtest', timeout: 300)
