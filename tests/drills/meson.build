# Drills as stories (Catch2), and the command from outside.
catch2_dep = dependency('catch2')
catch_main_lib = static_library('catch-main', 'catch_main.cpp',
  dependencies: [catch2_dep, unoptimised_dep], build_by_default: false)

drill_stories = [
  'ack_matrix_drill',
  'catalogue_drill',
  'copies_drill',
  'cpu_drill',
  'incidents_drill',
  'order_inventory_drill',
  'partition_drill',
  'power_loss_drill',
  'registries_drill',
  'requests_drill',
  'seeded_bugs',
  'several_drill',
  'stale_cache_drill',
  'storage_drill',
  'topology_drill',
  'transient_pool_drill',
]
drill_sources = []
foreach name : drill_stories
  drill_sources += name + '.cpp'
endforeach
drills_lib = static_library('drills', drill_sources,
  dependencies: [scenarios_world_sim_dep, json_dep, catch2_dep, source_root_dep, unoptimised_dep],
  build_by_default: false)
drills_exe = executable('drills',
  link_whole: [drydock_lib, drills_lib, catch_main_lib],
  build_by_default: false)
foreach name : drill_stories
  test('drill-' + name.replace('_drill', '').replace('_', '-'), drills_exe,
    args: ['--warn', 'NoTests', '--filenames-as-tags', '[#' + name + ']'],
    suite: 'drills', timeout: 600)
endforeach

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

test('drydock-cluster-setup', python3,
  args: files('cluster_setup.py'),
  env: ['DRYDOCK=' + drydock_exe.full_path()],
  depends: drydock_exe,
  protocol: 'tap', suite: 'drills', timeout: 600)

test('drydock-evidence', python3,
  args: files('evidence.py'),
  env: ['DRYDOCK=' + drydock_exe.full_path()],
  depends: drydock_exe,
  protocol: 'tap', suite: 'drills', timeout: 600)

test('drydock-broker-conf', python3,
  args: files('broker_conf.py'),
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

test('drydock-serve-pressure', python3,
  args: files('serve_pressure.py'),
  env: ['DRYDOCK=' + drydock_exe.full_path()],
  depends: drydock_exe,
  protocol: 'tap', suite: 'drills', timeout: 600)

test('drydock-consume', python3,
  args: files('consume.py'),
  env: ['DRYDOCK=' + drydock_exe.full_path()],
  depends: drydock_exe,
  protocol: 'tap', suite: 'drills', timeout: 600)

foreach script : ['large_run', 'broker_groups', 'explain', 'getting_started', 'main_job', 'quarterly', 'safe_outputs', 'stored_formats', 'tables',
                  'timing', 'topics', 'consumer_groups', 'releases', 'controller_mode', 'dledger_mode', 'acting_master',
                  'kubernetes', 'ha_timelines', 'shared_fs', 'compare_ha', 'tiered']
  test('drydock-' + script.replace('_', '-'), python3,
    args: files(script + '.py'),
    env: ['DRYDOCK=' + drydock_exe.full_path()],
    depends: drydock_exe,
    protocol: 'tap', suite: 'drills', timeout: 600)
endforeach

test('drydock-confirm', python3,
  args: files('confirm.py'),
  env: ['DRYDOCK=' + drydock_exe.full_path()],
  depends: drydock_exe,
  protocol: 'tap', suite: 'drills', timeout: 600)

test('drydock-host-sockets', python3,
  args: files('host_sockets.py'),
  env: ['DRYDOCK=' + drydock_exe.full_path(), 'HOST_SOCKETS=' + host_sockets.full_path()],
  depends: host_sockets,
  protocol: 'tap', suite: 'drills', timeout: 120)

test('drydock-linux-world', python3,
  args: files('linux_world.py'),
  env: ['DRYDOCK=' + drydock_exe.full_path()],
  depends: drydock_exe,
  protocol: 'tap', suite: 'drills', timeout: 600)

# The linker takes the first definition of each function, which is that of the edited file.
edited_exe = executable('drydock-edited',
  custom_target('edited_store',
    command: [python3, '@INPUT@', '@OUTPUT@'],
    input: files('edit_engine.py', '../../engine/store/message_store.cpp'),
    output: 'edited_store.cpp'),
  objects: drydock_exe.extract_all_objects(recursive: false),
  link_args: '-Wl,--allow-multiple-definition',
  dependencies: [drydock_deps, unoptimised_dep],
  build_by_default: false)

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

foreach name : ['aged_stores', 'typed_input', 'fio_output', 'input_limits', 'source_agreement']
  test('drydock-' + name.replace('_', '-'), python3,
    args: files(name + '.py'),
    env: ['DRYDOCK=' + drydock_exe.full_path()],
    depends: drydock_exe,
    protocol: 'tap', suite: 'drills', timeout: 600)
endforeach

foreach name : ['stages', 'diagnosis', 'workloads', 'more_faults', 'store_verify', 'node_conf', 'hosts_file', 'cluster_file',
                'manifests', 'playbooks', 'monitoring', 'capacity', 'tuning_claims', 'memory']
  test('drydock-' + name.replace('_', '-'), python3,
    args: files(name + '.py'),
    env: ['DRYDOCK=' + drydock_exe.full_path()],
    depends: drydock_exe,
    protocol: 'tap', suite: 'drills', timeout: 1200)
endforeach

subdir('toy_mode')
