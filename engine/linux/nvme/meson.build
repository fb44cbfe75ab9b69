linux_sources += files(
  'commands.cpp',
  'device_id.cpp',
  'devices.cpp',
  'direct_device.cpp',
  'host_control.cpp',
  'reservations.cpp',
)
