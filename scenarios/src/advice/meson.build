# Only the program has the adviser, because it needs the reports' summaries.
command_sources += files(
  'addresses.cpp',
  'adviser.cpp',
  'client_proposals.cpp',
  'cluster_change.cpp',
  'conf_text.cpp',
  'effect.cpp',
  'line_diff.cpp',
  'manifest_change.cpp',
  'manifest_parts.cpp',
  'manifest_steps.cpp',
  'offers.cpp',
  'proposals.cpp',
  'steps.cpp',
  'strongest.cpp',
  'trial_change.cpp',
  'yaml_edit.cpp',
)
