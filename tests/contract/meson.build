# The same contracts against both worlds. Its last output is what the two answer differently.
# The Linux side of host_control.cpp and reservations.cpp needs NVMe devices, so tests/kernel runs it.
contract_gtest_dep = dependency('gtest', main: false)

contract_exe = executable('contract',
  'answers.cpp',
  'clock.cpp',
  'explained_divergences.cpp',
  'files.cpp',
  'host_control.cpp',
  'linux_world.cpp',
  'main.cpp',
  'names.cpp',
  'network.cpp',
  'processes.cpp',
  'reservations.cpp',
  'sim_node.cpp',
  'sim_shared_disk.cpp',
  'sim_world.cpp',
  dependencies: [product_dep, contract_gtest_dep, unoptimised_dep],
  build_by_default: false)

test('contract', contract_exe, suite: 'contract', protocol: 'gtest', timeout: 300)
