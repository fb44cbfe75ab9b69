differential_exe = executable('differential',
  'files.cpp',
  'reservations.cpp',
  dependencies: [product_dep, gtest_dep, unoptimised_dep],
  build_by_default: false)
