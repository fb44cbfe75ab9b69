engine_store_sources += files(
  'scope.cpp',
  'timer_queue.cpp',
  'waiter.cpp',
)
