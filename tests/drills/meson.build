# Drills as stories (Catch2), and the command from outside.
catch2_dep = dependency('catch2')
catch_main_lib = static_library('catch-main', 'catch_main.cpp', dependencies: catch2_dep)
catch_dep = declare_dependency(link_with: catch_main_lib, dependencies: catch2_dep)

foreach drill, source : {
  'power-loss': 'power_loss_drill.cpp',
  'ack-matrix': 'ack_matrix_drill.cpp',
  'seeded-bugs': 'seeded_bugs.cpp',
  'topology': 'topology_drill.cpp',
  'partition': 'partition_drill.cpp',
  'catalogue': 'catalogue_drill.cpp',
  'order-inventory': 'order_inventory_drill.cpp',
  'registries': 'registries_drill.cpp',
  'several': 'several_drill.cpp',
  'storage': 'storage_drill.cpp',
  'stale-cache': 'stale_cache_drill.cpp',
  'copies': 'copies_drill.cpp',
  'incidents': 'incidents_drill.cpp',
  'transient-pool': 'transient_pool_drill.cpp',
  'cpu': 'cpu_drill.cpp',
}
  test('drill-' + drill,
    executable('drill-' + drill,
      source,
      cpp_args: '-DDRYDOCK_SOURCE_ROOT="@0@"'.format(meson.project_source_root()),
      dependencies: [scenarios_world_sim_dep, json_dep, catch_dep]),
    suite: 'drills', timeout: 600)
endforeach

test('drill-requests',
  executable('drill-requests', 'requests_drill.cpp',
    dependencies: [broker_dep, client_dep, sim_net_dep, catch_dep]),
  suite: 'drills', timeout: 600)

test('drydock-command', python3,
  args: files('command_line.py'),
  env: ['DRYDOCK=' + drydock_exe.full_path()],
  depends: drydock_exe,
  protocol: 'tap', suite: 'drills', timeout: 600)

test('drydock-calibrate', python3,
  args: files('calibrate.py'),
  env: ['DRYDOCK=' + drydock_exe.full_path()],
  depends: drydock_exe,
  protocol: 'tap', suite: 'drills', timeout: 600)

test('drydock-fidelity', python3,
  args: files('fidelity.py'),
  env: ['DRYDOCK=' + drydock_exe.full_path()],
  depends: drydock_exe,
  protocol: 'tap', suite: 'drills', timeout: 600)

test('drydock-evidence', python3,
  args: files('evidence.py'),
  env: ['DRYDOCK=' + drydock_exe.full_path()],
  depends: drydock_exe,
  protocol: 'tap', suite: 'drills', timeout: 600)

test('drydock-tuning', python3,
  args: files('tuning.py'),
  env: ['DRYDOCK=' + drydock_exe.full_path()],
  depends: drydock_exe,
  protocol: 'tap', suite: 'drills', timeout: 600)

test('drydock-serve', python3,
  args: files('serve.py'),
  env: ['DRYDOCK=' + drydock_exe.full_path()],
  depends: drydock_exe,
  protocol: 'tap', suite: 'drills', timeout: 600)

test('drydock-consume', python3,
  args: files('consume.py'),
  env: ['DRYDOCK=' + drydock_exe.full_path()],
  depends: drydock_exe,
  protocol: 'tap', suite: 'drills', timeout: 600)

# The linker takes the edited file in place of the one in the archive.
edited_exe = executable('drydock-edited',
  custom_target('edited_store',
    command: [python3, '@INPUT@', '@OUTPUT@'],
    input: files('edit_engine.py', '../../engine/store/message_store.cpp'),
    output: 'edited_store.cpp'),
  objects: drydock_exe.extract_all_objects(recursive: false),
  dependencies: drydock_deps)

test('drydock-explore', python3,
  args: files('explore.py'),
  env: ['DRYDOCK=' + drydock_exe.full_path(), 'DRYDOCK_EDITED=' + edited_exe.full_path()],
  depends: [drydock_exe, edited_exe],
  protocol: 'tap', suite: 'drills', timeout: 1200)

test('drydock-fenced', python3,
  args: files('fenced.py'),
  env: ['DRYDOCK=' + drydock_exe.full_path()],
  depends: drydock_exe,
  protocol: 'tap', suite: 'drills', timeout: 1200)
