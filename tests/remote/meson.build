# `explore --on` and `run --on`. The tests with real engines mostly wait. The last one needs micromamba.
foreach script, suites : {
  'mocked': ['drills'],
  'slurm': ['interop', 'full'],
  'run_on': ['interop', 'full'],
  'kubernetes_job': ['interop', 'long'],
}
  test('remote-' + script.replace('_', '-'), python3,
    args: files(script + '.py'),
    env: ['DRYDOCK=' + drydock_exe.full_path()],
    depends: drydock_exe,
    protocol: 'tap', suite: suites, timeout: 900)
endforeach
