search_sources += files(
  'finding_text.cpp',
  'findings.cpp',
  'jar_plans.cpp',
  'jar_replay.cpp',
  'jar_search.cpp',
  'program_search.cpp',
  'recorded_jars.cpp',
  'reproduction_text.cpp',
  'search_worlds.cpp',
  'shrink_jars.cpp',
  'sweep_guide.cpp',
  'traced_search.cpp',
)
