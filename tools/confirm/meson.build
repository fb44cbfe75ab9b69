real_world_sources += files(
  'installation.cpp',
  'real_runs.cpp',
)
