shipped_drills = custom_target('shipped_drills',
  command: [python3_of_build, files('embed_drills.py'), meson.project_source_root() / 'scenarios',
    '@OUTPUT@', '@DEPFILE@'],
  depfile: 'shipped_files.d',
  output: 'shipped_files.cpp')
embedded_sources += shipped_drills
batch_sources += files(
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
)
version_args = [
  '-DDRYDOCK_VERSION="' + meson.project_version() + '"',
  '-DDRYDOCK_COMPILER="' + compiler.get_id() + ' ' + compiler.version() + '"',
]
