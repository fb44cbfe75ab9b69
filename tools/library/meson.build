# Tests of users' own programs. The program drydock does not contain these libraries.
own_code_lib = static_library('own_code',
  'assertions.cpp',
  'command.cpp',
  'declarations.cpp',
  'fatal_signals.cpp',
  'interruptible_files.cpp',
  'plan_generator.cpp',
  'process.cpp',
  'programs.cpp',
  'recorder.cpp',
  'report_text.cpp',
  'search.cpp',
  'simulation.cpp',
  'test_run.cpp',
  'thread_state.cpp',
  dependencies: simulator_deps)

# This is a library of its own, so that only its users need Boost.Context.
blocking_lib = static_library('drydock-blocking', 'blocking.cpp',
  include_directories: root_include,
  dependencies: compiler.find_library('boost_context'),
  install: true)

# With this directory, <drydock/sim.hpp> is found as in an installation.
own_code_dep = declare_dependency(include_directories: '.', dependencies: simulator_deps,
  link_with: [blocking_lib, own_code_lib] + simulator_libs + registry_lib)
