checker_sources += files(
  'cell_risks.cpp',
  'cell_verdict.cpp',
  'damage.cpp',
  'expectation_doubts.cpp',
  'fault_doubts.cpp',
  'run_verdict.cpp',
)
render_sources += files(
  'cause_rows.cpp',
  'cell_failure.cpp',
  'explanation.cpp',
  'harm.cpp',
  'jar_check.cpp',
  'judgement.cpp',
  'risks.cpp',
  'summary.cpp',
)
