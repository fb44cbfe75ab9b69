# modes.txt lists the folders of the HA modes, the default one first.
ha_modes = import('fs').read('modes.txt').split()
foreach mode : ha_modes
  subdir(mode)
endforeach

write_ha_registry = [python3_of_build, files('write_registry.py'), '@OUTPUT@']
ha_registry = custom_target('ha_registry', command: write_ha_registry + ha_modes, output: 'ha_registry.cpp')
