# What `meson install` installs besides the program itself.
datadir = get_option('datadir')
installable = [drydock_exe]

# The program generates its own man page and completions from its option definitions.
foreach subject, place : {
  'man': ['drydock.1', get_option('mandir') / 'man1'],
  'bash-completion': ['drydock', datadir / 'bash-completion' / 'completions'],
  'zsh-completion': ['_drydock', datadir / 'zsh' / 'site-functions'],
}
  installable += custom_target(subject,
    command: [drydock_exe, 'list', subject],
    capture: true,
    output: place[0],
    install: true,
    install_dir: place[1])
endforeach

install_data('../../scenarios/schema.json', '../../reports/result.schema.json',
  rename: ['scenario.schema.json', 'result.schema.json'],
  install_dir: datadir / 'drydock')
install_data('seccomp.json', install_dir: datadir / 'drydock')
install_data('../../README.md', install_dir: datadir / 'doc' / 'drydock')
install_subdir('../../docs', install_dir: datadir / 'doc' / 'drydock')

install_data('drydock-agent.service', 'drydock-prober@.service', install_dir: 'lib' / 'systemd' / 'system')

subdir('library')

# tools/package builds this target. The default target would include the tests if they are configured.
alias_target('installable', installable)
