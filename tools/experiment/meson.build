command_sources += files(
  'capacity.cpp',
  'changed_runs.cpp',
  'cluster_advice.cpp',
  'confirm_subject.cpp',
  'drill_advice.cpp',
  'experiment.cpp',
  'fix_copies.cpp',
  'fix_files.cpp',
  'fix_patch.cpp',
  'found_causes.cpp',
  'loss_search.cpp',
  'main_job.cpp',
)
