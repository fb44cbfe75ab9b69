checker_sources += files(
  'deferred.cpp',
  'delivery.cpp',
  'held_copies.cpp',
  'ledger.cpp',
  'pop.cpp',
)
