job_files = files('../../jobs/real-outcomes.jsonl')
foreach job : ['main-job', 'application', 'catalogue', 'crossed', 'kinds', 'upgrade', 'capacity', 'explore', 'guarantees', 'compare-ha/faults', 'compare-ha/steady', 'quarterly/failover',
  'quarterly/controller', 'quarterly/name-server', 'quarterly/replica-lag', 'quarterly/disk-full',
  'quarterly/backlog', 'quarterly/stale-route']
  job_files += files('../../jobs' / job + '.json')
endforeach
spec_sources += custom_target('job_files',
  command: [python3_of_build, embed, '@OUTPUT@', 'scenarios/src/experiment/jobs.hpp',
    'drydock::scenarios::job_files', '@INPUT@'],
  input: job_files,
  depend_files: embed,
  output: 'job_files.cpp')
spec_sources += files('application_job.cpp', 'assembly.cpp', 'catalogue.cpp', 'crossed_entries.cpp', 'equal_notes.cpp', 'jobs.cpp', 'library.cpp',
  'options.cpp', 'message_kinds.cpp', 'real_outcomes.cpp', 'study.cpp', 'upgrade_job.cpp')
