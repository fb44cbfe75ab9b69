# The idioms bring their own compilers and levels: one test, whatever this build directory uses.
test('coroutine idioms', python3,
  args: [files('idioms.py'), '--work', meson.current_build_dir() / 'idioms'],
  protocol: 'tap',
  suite: ['compiler', 'full'],
  timeout: 900)
