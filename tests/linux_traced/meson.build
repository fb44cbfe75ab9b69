# Unmodified programs in the simulator: sim/traced and <drydock/command.hpp>.
traced_driver = executable('traced-driver', 'driver.cpp', dependencies: own_code_dep, build_by_default: false)
# The same program as it is built for other processors.
untraced_driver = executable('untraced-driver', untraced_sources,
  objects: traced_driver.extract_all_objects(recursive: false), dependencies: own_code_dep, build_by_default: false)
test('traced-other-processor', python3, args: [files('programs.py'), 'other-processor', untraced_driver],
  suite: 'unit', protocol: 'tap')
if not can_trace
  subdir_done()
endif

# The programs under test must not get the build's options, such as a sanitizer.
compile_c = [find_program('gcc', 'clang'), '-std=gnu23', '-O0', '-Wall', '-Wextra', '-Werror', '-pthread',
  '@INPUT@', '-o', '@OUTPUT@']
traced_contract = custom_target(output: 'traced-contract', command: compile_c,
  input: ['contract/children.c', 'contract/exec.c', 'contract/files.c', 'contract/frequent.c', 'contract/links.c',
    'contract/main.c', 'contract/mappings.c', 'contract/network.c', 'contract/process.c', 'contract/sharing.c',
    'contract/unix.c'],
  depend_files: 'contract/contract.h')
traced_subject = custom_target(output: 'traced-subject', command: compile_c, input: 'subject.c')
stores = {}
foreach name, source : {'leveldb': 'lsm', 'rocksdb': 'lsm', 'lmdb': 'lmdb', 'sqlite3': 'sqlite'}
  stores += {name: custom_target(output: 'store-' + name,
    command: [compiler.cmd_array(), '-std=c++23', '-O1', '-I', meson.project_source_root(), '-Dstore_' + name,
      '@INPUT@', '-o', '@OUTPUT@', '-l' + name],
    input: 'stores' / source + '.cpp',
    depend_files: 'stores/writer.hpp')}
endforeach

commands_test = executable('unit-commands', 'call_log.cpp', 'children.cpp',
  'faults.cpp', 'mappings.cpp', 'network.cpp', 'refusals.cpp',
  cpp_args: '-DDRYDOCK_SUBJECT="@0@"'.format(traced_subject.full_path()),
  dependencies: [own_code_dep, gtest_dep, rapidcheck_dep, unoptimised_dep], build_by_default: false)
test('unit-commands', commands_test, depends: traced_subject, suite: 'unit', protocol: 'gtest', timeout: 600)

rocksdb_example = executable('example-rocksdb', '../../docs/examples/own-code/rocksdb.cpp',
  dependencies: [own_code_dep, unoptimised_dep], build_by_default: false)

# The suites and the arguments of each test.
traced_checks = {
  'contract': ['contract', ['contract', traced_driver, traced_contract]],
  'lifetime': ['unit', ['lifetime', traced_driver, traced_subject]],
  'example': ['property', ['example', rocksdb_example]],
  'java': ['property', ['java', traced_driver]],
  'java-in-full': [['interop', 'full'], ['java-in-full', traced_driver]],
}
foreach name, program : stores
  traced_checks += {
    name: ['property', ['store', traced_driver, program]],
    name + '-in-full': [['interop', 'full'], ['store-in-full', traced_driver, program]],
  }
endforeach
foreach name, check : traced_checks
  test('traced-' + name, python3, args: [files('programs.py'), check[1]], suite: check[0], protocol: 'tap', timeout: 900)
endforeach

traced_services = executable('traced-services', 'services.cpp', dependencies: [own_code_dep, unoptimised_dep],
  build_by_default: false)
foreach name : ['pipeline', 'python', 'node', 'etcd', 'redis', 'postgres']
  test('traced-' + name, python3, args: [files('runtimes.py'), traced_services, name, '1'],
    suite: 'interop', protocol: 'tap', timeout: 900)
  test('traced-' + name + '-in-full', python3, args: [files('runtimes.py'), traced_services, name, '5'],
    suite: ['interop', 'full'], protocol: 'tap', timeout: 3000)
endforeach

jar_tests = {
  'jars.py': ['loss', 'refusals', 'pair', 'releases', 'other_cluster', 'changed_jar', 'outcomes', 'settings'],
  'jar_calls.py': ['logged', 'divergence'],
  'jar_clients.py': ['rebalance', 'switchover', 'kinds', 'classic_kinds', 'lost_kinds', 'kinds_on_linux',
    'rocksdb'],
  'jar_confirm.py': ['answer', 'limits', 'lost_master', 'model'],
  'jar_costs.py': ['cache', 'registration', 'memory', 'shrink', 'why'],
  'jar_jdks.py': ['module_options', 'unmapping', 'newer', 'jdks_on_linux', 'version_manager', 'deployment',
    'property_of_user', 'refused_options', 'cold_queue', 'dumped_flags'],
  'jar_machine.py': ['address_limit', 'damaged_jars', 'mirror', 'newer_processor'],
  'jar_modes.py': ['controller', 'jraft', 'dledger', 'fenced', 'kubernetes', 'shared_fs'],
  'jar_proxy.py': ['separate_proxy', 'local_proxy', 'grpc_kinds', 'proxy_defects', 'proxy_on_linux',
    'upgraded_proxy', 'proxy_remedies', 'confirmed_proxy', 'upgrade_job', 'access_1',
    'unused_proxy', 'idle_proxy', 'lost_proxy', 'proxy_outages', 'direct_outage', 'dropped_acks',
    'access_1_upgraded', 'local_access', 'access_2', 'refused_access', 'cut_off_group', 'silent_group',
    'hidden_outage'],
  'jar_gate.py': ['hidden_regression', 'replayed_regression', 'lost_replication', 'harmless_build',
    'small_errors', 'own_time_outs', 'useless_build', 'shared_failure', 'interrupted_search', 'unseen_pool'],
  'jar_releases.py': ['every_release'],
  'jar_search.py': ['bad_searches', 'finding', 'patched', 'shrunk_finding', 'shards', 'found_defects',
    'late_request'],
  'jar_settings.py': ['dledger_pool', 'beyond_model', 'generated'],
  'jar_snapshots.py': ['two_branches', 'native_branches', 'moved_branches', 'application_branches',
    'released_repro', 'decided_run'],
  'jar_steps.py': ['subscriptions', 'order', 'steps', 'partial_reset', 'reset_beside_pops',
    'broadcast_reset'],
  'jar_sweep.py': ['swept_finding', 'intact_stores', 'seeded_damage', 'past_defects'],
  'jar_upgrade.py': ['bad_upgrades', 'missing_release', 'changed_keys', 'failed_rollback', 'classic',
    'master_address', 'stopped_wheel', 'hidden_loss', 'own_build', 'on_linux', 'controlled'],
  'jar_warnings.py': ['warning_gate', 'classic_addresses', 'master_addresses', 'name_servers', 'names_and_ids',
    'ports', 'controller_mode', 'controller_addresses', 'controller_groups', 'dledger_addresses',
    'dledger_members', 'dledger_5', 'proxies'],
  'linux_records.py': ['drawn_records'],
}
jar_gate = ['loss', 'refusals', 'answer', 'rebalance', 'bad_upgrades', 'missing_release', 'changed_keys',
  'bad_searches', 'finding', 'module_options', 'deployment', 'beyond_model',
  'version_manager', 'divergence', 'access_1', 'steps', 'warning_gate', 'two_branches',
  'hidden_regression', 'interrupted_search']
foreach file, parts : jar_tests
  foreach part : parts
    costly = part in ['drawn_records', 'controlled', 'every_release', 'generated', 'grpc_kinds',
      'upgrade_job', 'native_branches', 'moved_branches', 'application_branches'] ? ['long'] : ['full']
    test('jars-' + part, python3, args: [files(file), part],
      env: ['DRYDOCK=' + drydock_exe.full_path()], depends: drydock_exe, priority: 1,
      suite: ['interop'] + (part in jar_gate ? [] : costly),
      protocol: 'tap', timeout: 5000)
  endforeach
endforeach
