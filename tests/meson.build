# A test's suite is its kind; CONTRIBUTING.md lists them. A test that is also in the suite 'full' or 'long'
# is left to tools/test --full or --long. GoogleTest programs say `protocol: 'gtest'`, so that every case is
# counted. Test names must be unique.
python3 = find_program('python')
# For sources of tests that spend their time in the libraries, which stay optimised. Optimising the
# assertions doubles the time of g++, and triples that of clang with sanitizers.
unoptimised_dep = declare_dependency(compile_args: '-O0')
source_root_dep = declare_dependency(
  compile_args: '-DDRYDOCK_SOURCE_ROOT="@0@"'.format(meson.project_source_root()))

# The whole catalogue costs ten times as much as the basic faults. The tests of the catalogue remove this variable.
# Lines of progress depend on the machine's speed, so they are off.
add_test_setup('gate', env: ['DRYDOCK_FAULTS=basic', 'DRYDOCK_PROGRESS=off'], is_default: true)

subdir('guards')
subdir('compiler')
subdir('unit')
subdir('property')
subdir('fingerprint')
subdir('contract')
subdir('linux_crashes')
subdir('drills')
subdir('library')
subdir('linux_traced')
subdir('programs')
subdir('browser')
subdir('unit_linux')
subdir('fuzz')
subdir('interop')
subdir('kernel')
subdir('kubernetes')
subdir('remote')
subdir('install')
subdir('bench')
