test('unit-validate',
  executable('unit-validate', 'simulated_devices.cpp',
    dependencies: [tools_validate_dep, gtest_dep, unoptimised_dep],
    build_by_default: false),
  suite: 'unit', protocol: 'gtest', timeout: 300)
