run_sources += files(
  'conversation.cpp',
  'ledger_keeper.cpp',
  'message_watch.cpp',
  'replay.cpp',
)
