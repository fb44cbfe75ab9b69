# Installs and packages the build, and uses the results as a user would.
test('install', python3,
  args: [files('install.py'), meson.project_build_root()],
  depends: installable,
  protocol: 'tap', suite: 'install', timeout: 900)

if can_trace
  foreach part, suites : {'rules': ['install'], 'drill': ['interop', 'full']}
    test('install-seccomp-' + part, python3,
      args: [files('seccomp_profile.py'), part],
      env: ['DRYDOCK=' + drydock_exe.full_path()],
      depends: drydock_exe,
      protocol: 'tap', suite: suites, timeout: 5000)
  endforeach
endif

# It fails unless the optimised program makes the same runs as this build.
test('optimise', find_program(meson.project_source_root() / 'tools' / 'optimise'),
  args: meson.project_build_root(),
  depends: drydock_exe,
  is_parallel: false,
  suite: ['install', 'long'], timeout: 7200)

foreach script : ['debian_13', 'container']
  test('install-' + script.replace('_', '-'), python3,
    args: [files(script + '.py'), meson.project_build_root()],
    depends: installable,
    is_parallel: false,
    protocol: 'tap', suite: ['install', 'long'], timeout: 3600)
endforeach

# These run alone, because tools/package uses the build directory, as the test install does.
foreach name, parts : {
  'other-machines': ['quickstart', 'empty_root', 'name_services'],
  'other-machines-jars': ['installed_jars', 'old_glibc'],
}
  test('install-' + name, python3,
    args: [files('other_machines.py'), parts],
    env: ['DRYDOCK=' + drydock_exe.full_path()],
    depends: installable,
    is_parallel: false,
    protocol: 'tap', suite: name.endswith('jars') ? ['interop', 'full'] : 'install', timeout: 1800)
endforeach
