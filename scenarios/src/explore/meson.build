scenarios_explore_lib = static_library('scenarios-explore',
  'campaign.cpp',
  'guidance.cpp',
  'moves.cpp',
  'remedies.cpp',
  'shrink.cpp',
  'symptom_remedies.cpp',
  'trial.cpp',
  dependencies: [scenarios_ha_dep, faults_nemesis_dep, json_dep],
  include_directories: root_include)
scenarios_explore_dep = declare_dependency(link_with: scenarios_explore_lib,
  dependencies: [scenarios_ha_dep, faults_nemesis_dep])
