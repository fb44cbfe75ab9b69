drill_sources += files(
  'campaign.cpp',
  'guidance.cpp',
  'moves.cpp',
  'remedies.cpp',
  'shrink.cpp',
  'symptom_remedies.cpp',
  'trial.cpp',
)
