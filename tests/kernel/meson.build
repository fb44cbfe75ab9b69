# Jobs that run on a real kernel, each in a guest of its own. run.py describes a job.

# job: the targets that its line `# programs:` names
kernel_jobs = {
}
# These run only with tools/test --long.
long_kernel_jobs = {
}

foreach name, programs : kernel_jobs + long_kernel_jobs
  test('kernel-' + name, python3,
    args: [files('run.py'), '--build', meson.project_build_root(), name],
    depends: programs,
    protocol: 'tap', suite: name in kernel_jobs ? 'kernel' : ['kernel', 'long'], timeout: 900)
endforeach
