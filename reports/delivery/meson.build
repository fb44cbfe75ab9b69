checker_sources += files(
  'accounts.cpp',
  'deferred.cpp',
  'delivery.cpp',
  'held_copies.cpp',
  'ledger.cpp',
  'pop.cpp',
  'step_accounts.cpp',
)
