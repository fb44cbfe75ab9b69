real_world_sources += files(
  'disk_image.cpp',
  'disk_server.cpp',
  'faulty_disk.cpp',
  'file_system_layout.cpp',
  'loop_device.cpp',
)
