controller_tests_lib = static_library('unit-controller',
  'conf.cpp',
  'decisions.cpp',
  'protocol.cpp',
  'quorum.cpp',
  dependencies: [controller_dep, config_dep, sim_net_dep, gtest_dep, unoptimised_dep],
  build_by_default: false)
test('unit-controller',
  executable('unit-controller', link_whole: controller_tests_lib, build_by_default: false),
  suite: 'unit', protocol: 'gtest', timeout: 600)
