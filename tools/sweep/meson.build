search_sources += files(
  'crash_states.cpp',
  'store_image.cpp',
  'sweep.cpp',
  'varied_choice.cpp',
  'warm_recovery.cpp',
)
