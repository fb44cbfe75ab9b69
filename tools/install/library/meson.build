# The library for users' own tests (docs/guide/library.md), with its headers and its pkg-config file.

# This library has no sources of its own. Because it is installed, meson copies the objects of the
# internal libraries that it depends on into its archive, so nothing is compiled twice.
drydock_lib = static_library('drydock', link_with: simulator_libs + registry_lib,
  dependencies: simulator_deps, install: true)

# The library is rebuilt whenever one of its headers changes, and this target follows it.
installable += custom_target('public-headers',
  command: [python3_of_build, files('copy_headers.py'), meson.project_source_root(), '@OUTPUT@',
    'scenarios/world_sim/testbed.hpp'],
  depends: drydock_lib,
  output: 'drydock',
  install: true,
  install_dir: get_option('includedir'))

import('pkgconfig').generate(drydock_lib,
  name: 'drydock',
  description: 'Deterministic simulation of a RocketMQ cluster under faults',
  subdirs: 'drydock',
  extra_cflags: ['-std=c++2b'])
