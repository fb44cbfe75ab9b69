search_sources += files(
  'crash_states.cpp',
  'state_choice.cpp',
  'store_image.cpp',
  'sweep.cpp',
  'warm_recovery.cpp',
)
