render_sources += files(
  'comparison.cpp',
  'files.cpp',
  'summary.cpp',
)
