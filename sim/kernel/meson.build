sim_sources += files(
  'fingerprint.cpp',
  'kernel.cpp',
  'page_codec.cpp',
  'page_packer.cpp',
  'verify.cpp',
)
