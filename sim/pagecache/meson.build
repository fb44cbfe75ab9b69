sim_sources += files(
  'bandwidth_estimate.cpp',
  'cached_file.cpp',
  'completion_share.cpp',
  'dirty_domain.cpp',
  'dirty_throttle.cpp',
  'memory_domain.cpp',
  'page_cache.cpp',
  'page_packing.cpp',
  'read_ahead.cpp',
  'throttle_law.cpp',
  'writeback_device.cpp',
)
