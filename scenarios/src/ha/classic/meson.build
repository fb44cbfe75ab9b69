run_sources += files('classic_mode.cpp')
