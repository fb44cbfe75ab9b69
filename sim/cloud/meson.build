sim_sources += files(
  'control_plane.cpp',
  'pod_worker.cpp',
)
