# The library for users' own tests (docs/guide/library.md and own-code.md), with its headers and its files
# for pkg-config and CMake.

# This library has no sources of its own. Because it is installed, meson copies the objects of the
# internal libraries that it depends on into its archive, so nothing is compiled twice.
drydock_lib = static_library('drydock', link_with: simulator_libs + registry_lib + own_code_lib,
  dependencies: simulator_deps, install: true)

# The library is rebuilt whenever one of its headers changes, and this target follows it.
installable += custom_target('public-headers',
  command: [python3_of_build, files('copy_headers.py'), meson.project_source_root(), '@OUTPUT@',
    'scenarios/world_sim/testbed.hpp', 'tools/library/drydock/sim.hpp', 'tools/library/drydock/blocking.hpp',
    'tools/library/drydock/command.hpp', 'tools/library/drydock/rapidcheck.hpp'],
  depends: [drydock_lib, blocking_lib],
  depend_files: files('../../library/drydock/rapidcheck.hpp'), # No library includes it.
  output: 'drydock',
  install: true,
  install_dir: get_option('includedir'))

import('pkgconfig').generate(drydock_lib,
  name: 'drydock',
  description: 'Deterministic simulation of a RocketMQ cluster, or of your own programs, under faults',
  subdirs: ['.', 'drydock'],
  extra_cflags: ['-std=c++23'])
import('pkgconfig').generate(blocking_lib,
  name: 'drydock-blocking',
  description: 'Blocking code as a program in the simulator',
  requires: drydock_lib)

# The file finds the installation from its own path, so the prefix can move.
cmake_dir = get_option('libdir') / 'cmake' / 'Drydock'
configure_file(input: 'DrydockConfig.cmake.in', output: 'DrydockConfig.cmake', install_dir: cmake_dir,
  configuration: {
    'CMAKE_DIR': get_option('prefix') / cmake_dir,
    'INCLUDE_DIR': get_option('prefix') / get_option('includedir'),
  })
configure_file(input: 'DrydockConfigVersion.cmake.in', output: 'DrydockConfigVersion.cmake',
  install_dir: cmake_dir, configuration: {'VERSION': meson.project_version()})
