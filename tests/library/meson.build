# Tests of users' own programs: the library in tools/library, and its examples.
examples = {}
foreach name : ['wal', 'lease', 'sqlite']
  examples += {name: executable('example-' + name, '../../docs/examples/own-code' / name + '.cpp',
    dependencies: [own_code_dep, dependency('sqlite3'), unoptimised_dep], build_by_default: false)}
endforeach

library_test = executable('unit-library',
  'blocking.cpp', 'crash_bugs.cpp', 'findings.cpp', 'misuse.cpp', 'programs.cpp',
  dependencies: [own_code_dep, gtest_dep, rapidcheck_dep, unoptimised_dep], build_by_default: false)
test('unit-library', library_test, suite: 'unit', protocol: 'gtest', timeout: 600,
  env: {'RC_PARAMS': 'seed=1 max_success=50'})

test('library-examples', python3,
  args: [files('examples.py'), examples['wal'], examples['lease'], examples['sqlite']],
  protocol: 'tap', suite: 'property', timeout: 900)
