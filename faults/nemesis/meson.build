faults_sources += files(
  'atlas.cpp',
  'controller_episodes.cpp',
  'drawing.cpp',
  'fence_atlas.cpp',
  'fence_episodes.cpp',
  'generators.cpp',
  'jar_episodes.cpp',
  'lease_episodes.cpp',
  'nemesis.cpp',
  'pod_episodes.cpp',
  'program_episodes.cpp',
  'raft_episodes.cpp',
)
