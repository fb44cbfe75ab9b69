render_sources += files(
  'agreement.cpp',
  'confirmation.cpp',
  'confirmation_json.cpp',
  'confirmation_text.cpp',
)
