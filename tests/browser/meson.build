# The HTML pages in Debian's Chromium.
test('browser-pages', find_program('run'),
  env: ['DRYDOCK=' + drydock_exe.full_path(), 'LEASE_EXAMPLE=' + examples['lease'].full_path()],
  depends: [drydock_exe, examples['lease']],
  protocol: 'tap', suite: 'drills', timeout: 900)
