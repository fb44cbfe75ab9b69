# Unmodified programs in the simulator: sim/traced and <drydock/command.hpp>.
traced_driver = executable('traced-driver', 'driver.cpp',
  dependencies: [own_code_dep, unoptimised_dep], build_by_default: false)
if not can_trace
  subdir_done()
endif

# The programs under test must not get the build's options, such as a sanitizer.
compile_c = [find_program('gcc-12', 'cc', 'gcc', 'clang'), '-O0', '-Wall', '-Wextra', '-Werror', '-pthread',
  '@INPUT@', '-o', '@OUTPUT@']
traced_contract = custom_target(output: 'traced-contract', command: compile_c,
  input: ['contract/files.c', 'contract/main.c', 'contract/mappings.c', 'contract/process.c'],
  depend_files: 'contract/contract.h')
traced_subject = custom_target(output: 'traced-subject', command: compile_c, input: 'subject.c')
stores = {}
foreach name, source : {'leveldb': 'lsm', 'rocksdb': 'lsm', 'lmdb': 'lmdb', 'sqlite3': 'sqlite'}
  stores += {name: custom_target(output: 'store-' + name,
    command: [compiler.cmd_array(), '-std=c++2b', '-O1', '-I', meson.project_source_root(), '-Dstore_' + name,
      '@INPUT@', '-o', '@OUTPUT@', '-l' + name],
    input: 'stores' / source + '.cpp',
    depend_files: 'stores/writer.hpp')}
endforeach
