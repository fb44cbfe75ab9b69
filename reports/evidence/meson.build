checker_sources += files(
  'disk_figures.cpp',
  'monitors.cpp',
)
