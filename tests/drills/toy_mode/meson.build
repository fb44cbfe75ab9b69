# The drydock program with one more HA mode: this folder, and one more name in the registry. Every
# other object is the product's own.
drydock_with_toy = executable('drydock-with-toy',
  'toy_mode.cpp',
  custom_target('toy_registry', command: write_ha_registry + ha_modes + ['toy'], output: 'toy_registry.cpp'),
  link_whole: hot_libs + cli_lib,
  dependencies: [product_dep, unoptimised_dep],
  build_by_default: false)

test('drydock-toy-mode', python3,
  args: files('../toy_mode.py'),
  env: ['DRYDOCK=' + drydock_with_toy.full_path(), 'DRYDOCK_PRODUCT=' + drydock_exe.full_path()],
  depends: [drydock_exe, drydock_with_toy],
  protocol: 'tap', suite: ['drills', 'full'], timeout: 600)
