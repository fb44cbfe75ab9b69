real_world_sources += files(
  'installation.cpp',
  'kept_runs.cpp',
  'real_plans.cpp',
  'real_runs.cpp',
  'real_world.cpp',
)
