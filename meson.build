# Drydock: one engine, two worlds (virtual time, Linux). Each second-level folder is one static
# library; tests/guards checks who includes whom and what the engine's archives call.
project('drydock', 'cpp',
  version: '0.1.0',
  license: 'Apache-2.0',
  meson_version: '>= 1.0.0',
  default_options: [
    'optimization=2',
    'debug=false',
    # Parsing headers and instantiating their templates dominates the build, so each target is one
    # translation unit. File-local names must therefore be unique within a target.
    'unity=on',
    'unity_size=100',
    'warning_level=3',
    'werror=true',
    'b_ndebug=false',
    'b_lundef=false',
  ])

compiler = meson.get_compiler('cpp')
# Meson 1.0 knows no name for C++23.
add_project_arguments('-std=c++2b', language: 'cpp')
add_project_arguments(compiler.get_supported_arguments([
  '-Wshadow=local',
  '-Wnon-virtual-dtor',
  '-Woverloaded-virtual',
  '-Wimplicit-fallthrough',
  '-Wno-missing-field-initializers',
  '-Wno-restrict', # g++ 12 (bug 105329) on std::string concatenation
  '-Wno-maybe-uninitialized', # g++ 12 on std::expected inside coroutine frames
  '-Wno-dangling-pointer', # g++ 12 on a local intrusive list that is emptied before it ends
  '-Wno-subobject-linkage', # g++ takes every source of a unity file for a header
  '-Wno-deprecated-declarations', # Boost 1.81 on clang 19
  '-fno-strict-aliasing',
  # Libraries are compiled with -fPIC, which otherwise stops g++ from inlining their functions.
  '-fno-semantic-interposition',
  # The same arithmetic on every compiler: no fused multiply-add behind our back.
  '-ffp-contract=off',
]), language: 'cpp')

if compiler.get_id() == 'gcc'
  # Large translation units spend less time in g++'s garbage collector with a 512 MiB heap.
  add_project_arguments('--param=ggc-min-heapsize=524288', language: 'cpp')
endif

# Unity files include sources by absolute path; keep that path out of __FILE__.
add_project_arguments('-fmacro-prefix-map=' + meson.project_source_root() + '/=', language: 'cpp')

fmt_dep = dependency('fmt')
pugixml_dep = dependency('pugixml')

root_include = include_directories('.')

subdir('engine')
subdir('sim')
subdir('faults')
subdir('reports')
subdir('scenarios/src')
subdir('tools')
# Before version 1.7, `meson install` builds every test that is defined. So a plain `meson setup`
# defines none; see tests/native.ini.
if meson.get_external_property('tests', false, native: true)
  subdir('tests')
endif
