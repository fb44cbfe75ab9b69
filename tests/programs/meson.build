# The user's own programs in a drill.
if not can_trace
  subdir_done()
endif

ledger_driver = executable('ledger-driver', 'ledger_driver.cpp', dependencies: [product_dep, unoptimised_dep],
  build_by_default: false)

# The program under test must not get the build's options, such as a sanitizer.
snapshot_subject = custom_target(output: 'snapshot-subject', input: 'snapshot_subject.c',
  command: [find_program('gcc', 'clang'), '-std=gnu23', '-O0', '-Wall', '-Wextra', '-Werror', '-pthread',
    '@INPUT@', '-o', '@OUTPUT@'])

disk_holder = executable('disk-holder', 'disk_holder.cpp', dependencies: [product_dep, unoptimised_dep],
  build_by_default: false)

program_tests = {
  'assertions.py': ['written_by_script', 'go_sdk'],
  'checks.py': ['finding', 'kinds_of_checks', 'triggers', 'steps', 'other_clusters', 'doubts', 'reports'],
  'guards.py': ['wrong_patterns', 'hidden_keys', 'no_recovery', 'no_redelivery', 'early_verifier',
    'transactions', 'page_cache', 'failed_starts', 'beyond_model'],
  'inputs.py': ['permission', 'secrets', 'refusals', 'real_files'],
  'job.py': ['rows', 'findings', 'modes', 'guards', 'bad_jobs', 'correct_service', 'usual_mistakes'],
  'ledger.py': ['own_clients', 'java_clients'],
  'messages.py': ['kinds_of_sends', 'without_patterns', 'idle_consumers', 'several_producers',
    'stages', 'neighbours', 'copies', 'two_consumers', 'pipelines', 'aims'],
  'searches.py': ['search'],
  'server_examples.py': ['redis', 'postgresql', 'etcd', 'kafka', 'fenced_postgresql', 'real_disk'],
  'servers.py': ['alone', 'late_stop', 'brief_recoveries', 'late_crashes', 'own_hangs', 'two_clients',
    'own_crashes', 'searched_moves', 'roles', 'fenced', 'kubernetes', 'shared_fs', 'stop_signals', 'bad_servers'],
  'services.py': ['spring_on_model', 'spring_on_jars', 'spring_with_postgres', 'go_client', 'go_consumers',
    'mqadmin'],
  'snapshots.py': ['equal_branches', 'cold_starts', 'no_leftovers', 'own_seeds', 'cold_replays',
    'branches_of_model'],
}
costly_program_tests = {'java_clients': 'full', 'correct_service': 'full', 'usual_mistakes': 'long',
  'branches_of_model': 'full', 'cold_starts': 'full', 'no_leftovers': 'full',
  'cold_replays': 'full', 'go_sdk': 'full', 'postgresql': 'full', 'etcd': 'full', 'kafka': 'long',
  'fenced_postgresql': 'full', 'real_disk': 'full'}
foreach file, parts : program_tests
  foreach part : parts
    test('programs-' + part, python3, args: [files(file), part],
      env: ['DRYDOCK=' + drydock_exe.full_path(), 'LEDGER_DRIVER=' + ledger_driver.full_path(),
        'SNAPSHOT_SUBJECT=' + snapshot_subject.full_path(), 'DISK_HOLDER=' + disk_holder.full_path()],
      depends: [drydock_exe, ledger_driver, snapshot_subject, disk_holder], protocol: 'tap', timeout: part in costly_program_tests ? 10000 : 3000,
      suite: ['interop', file == 'services.py' ? 'full' : costly_program_tests.get(part, [])])
  endforeach
endforeach
