# The user's own programs in a drill.
if not can_trace
  subdir_done()
endif

program_tests = {
  'checks.py': ['finding', 'kinds_of_checks', 'triggers', 'steps', 'other_clusters', 'doubts', 'reports'],
  'guards.py': ['wrong_patterns', 'hidden_keys', 'no_recovery', 'no_redelivery', 'early_verifier',
    'transactions', 'page_cache', 'failed_starts', 'beyond_model'],
  'inputs.py': ['permission', 'secrets', 'refusals', 'real_files'],
  'searches.py': ['search'],
  'services.py': ['spring_on_model', 'spring_on_jars', 'spring_with_postgres', 'go_client', 'go_consumers',
    'mqadmin'],
}
foreach file, parts : program_tests
  foreach part : parts
    test('programs-' + part, python3, args: [files(file), part],
      env: ['DRYDOCK=' + drydock_exe.full_path()], depends: drydock_exe,
      suite: ['interop'] + (file == 'services.py' ? ['full'] : []), protocol: 'tap', timeout: 3000)
  endforeach
endforeach
