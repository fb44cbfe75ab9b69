checker_sources += files(
  'order.cpp',
)
