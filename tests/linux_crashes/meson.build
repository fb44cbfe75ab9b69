# The simulator's crash states against those of real ext4 and XFS images.
crash_states_exe = executable('crash-states',
  'litmus.cpp', 'main.cpp', 'program.cpp', 'real.cpp', 'simulated.cpp',
  dependencies: product_dep, build_by_default: false)

foreach part : ['litmus', 'generated']
  test('crash-states-' + part, crash_states_exe, args: part, protocol: 'tap', suite: 'property',
    timeout: 3600)
endforeach
