# Debian 12's libnvme.pc requires development packages that libnvme-dev does not depend on.
libnvme_dep = compiler.find_library('nvme', has_headers: 'libnvme.h')

linux_nvme_lib = static_library('linux_nvme',
  'commands.cpp',
  'device_id.cpp',
  'devices.cpp',
  'direct_device.cpp',
  'host_control.cpp',
  'reservations.cpp',
  dependencies: [linux_dep, fmt_dep, libnvme_dep],
  include_directories: root_include)
linux_nvme_dep = declare_dependency(link_with: linux_nvme_lib,
  dependencies: [linux_dep, fmt_dep, libnvme_dep])
