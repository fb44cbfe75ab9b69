shipped_drills = custom_target('shipped_drills',
  command: [python3_of_build, files('embed_drills.py'), meson.project_source_root() / 'scenarios',
    '@OUTPUT@', '@DEPFILE@'],
  depfile: 'shipped_files.d',
  output: 'shipped_files.cpp')
tools_support_deps = [config_dep, linux_dep, reports_render_dep, scenarios_drill_dep]
tools_support_lib = static_library('tools-support',
  shipped_drills,
  'broker_conf.cpp',
  'drill_list.cpp',
  'input_file.cpp',
  'interrupts.cpp',
  'linux_program.cpp',
  'output_file.cpp',
  'progress.cpp',
  'shipped_drills.cpp',
  'terminal.cpp',
  'version.cpp',
  cpp_args: [
    '-DDRYDOCK_VERSION="' + meson.project_version() + '"',
    '-DDRYDOCK_COMPILER="' + compiler.get_id() + ' ' + compiler.version() + '"',
  ],
  dependencies: tools_support_deps,
  include_directories: root_include)
tools_support_dep = declare_dependency(link_with: tools_support_lib, dependencies: tools_support_deps)
