# Jobs that run on a real kernel, each in a guest of its own. run.py describes a job.

# The contracts of disks and hosts on the kernel's NVMe target, and what only Linux can show.
kernel_contract_exe = executable('kernel-contract',
  '../contract/host_control.cpp',
  '../contract/reservations.cpp',
  'nvme_backend.cpp',
  'nvme_target.cpp',
  dependencies: [product_dep, gtest_dep, unoptimised_dep],
  build_by_default: false)

pcie_imitation = shared_module('pcie-imitation', 'pcie_imitation.cpp', build_by_default: false)

subdir('differential')

# job: the targets that its line `# programs:` names
kernel_jobs = {
  'application': [drydock_exe],
  'contract': [kernel_contract_exe],
  'devices': [drydock_exe, pcie_imitation],
  'differential': [differential_exe],
  'hosts': [drydock_exe],
  'local-trouble': [drydock_exe],
  'memory': [drydock_exe],
  'two-nodes': [drydock_exe],
  'validate': [drydock_exe],
}
if can_trace
  kernel_jobs += {'snapshots': [drydock_exe, snapshot_subject]}
endif
# These run only with tools/test --long.
long_kernel_jobs = {
  'differential-long': [differential_exe],
  'hosts-controls': [drydock_exe],
  'hosts-faults': [drydock_exe],
  'hosts-long': [drydock_exe],
  'multipath': [kernel_contract_exe],
  'rocketmq': [drydock_exe, interop_driver],
}

foreach name, programs : kernel_jobs + long_kernel_jobs
  size = name in kernel_jobs ? 'full' : 'long'
  test('kernel-' + name, python3,
    args: [files('run.py'), '--build', meson.project_build_root(), name],
    depends: programs,
    protocol: 'tap', suite: name in ['application', 'devices', 'validate'] ? 'kernel' : ['kernel', size], timeout: name in kernel_jobs ? 900 : 3600)
endforeach
