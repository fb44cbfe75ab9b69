xxhash_dep = dependency('libxxhash')
sim_kernel_lib = static_library('sim-kernel',
  'fingerprint.cpp',
  'kernel.cpp',
  'page_packer.cpp',
  'verify.cpp',
  dependencies: [runtime_dep, dependency('libdeflate'), xxhash_dep.partial_dependency(compile_args: true, includes: true)],
  include_directories: root_include)
sim_kernel_dep = declare_dependency(link_with: sim_kernel_lib, dependencies: runtime_dep)
