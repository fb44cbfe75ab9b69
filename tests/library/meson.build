# Tests of users' own programs: the library in tools/library, and its examples.
examples = {}
foreach name : ['wal', 'lease', 'sqlite']
  examples += {name: executable('example-' + name, '../../docs/examples/own-code' / name + '.cpp',
    dependencies: [own_code_dep, dependency('sqlite3'), unoptimised_dep], build_by_default: false)}
endforeach
