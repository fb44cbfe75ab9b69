batch_sources += files(
  'dump_parts.cpp',
  'files.cpp',
  'index_check.cpp',
  'overlay.cpp',
  'recovery_watch.cpp',
  'shape.cpp',
  'start.cpp',
  'start_check.cpp',
  'state.cpp',
  'state_file_check.cpp',
  'verify.cpp',
  'walk.cpp',
)
