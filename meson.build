# Drydock: one engine, two worlds (virtual time, Linux). tests/guards checks who includes whom and
# what the engine's archives call.
project('drydock', 'cpp',
  version: '0.5.0',
  license: 'Apache-2.0',
  meson_version: '>= 1.0.0',
  default_options: [
    'optimization=2',
    'debug=false',
    # Parsing headers and instantiating their templates dominates the build, so each target is one
    # translation unit. File-local names must therefore be unique within a target.
    'unity=on',
    'unity_size=200',
    'warning_level=0', # tests/native.ini turns the warnings on, and makes them errors.
    'b_ndebug=false',
    'b_lundef=false',
  ])

compiler = meson.get_compiler('cpp')
assert(compiler.version().version_compare(compiler.get_id() == 'gcc' ? '>= 16' : '>= 22'),
  'Drydock needs g++ 16 or clang 22; set CXX, or see docs/guide/first-answer.md')
python3_of_build = find_program('python3', version: '>= 3.15')
# Meson 1.0 knows no name for C++23.
add_project_arguments('-std=c++23', language: 'cpp')
if get_option('warning_level') == '3'
  add_project_arguments(compiler.get_supported_arguments(
    '-Wshadow=local', '-Wnon-virtual-dtor', '-Woverloaded-virtual', '-Wimplicit-fallthrough'), language: 'cpp')
endif
add_project_arguments(compiler.get_supported_arguments([
  '-Wno-overlength-strings', # embedded files
  '-Wno-missing-field-initializers',
  '-Wno-maybe-uninitialized', # g++ on std::expected inside coroutine frames
  '-Wno-dangling-pointer', # g++ on a local intrusive list that is emptied before it ends
  '-Wno-subobject-linkage', # g++ takes every source of a unity file for a header
  '-Wno-deprecated-declarations', # in Boost 1.81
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

# Shards compare build IDs, and not every compiler asks the linker for one.
add_project_link_arguments('-Wl,--build-id', language: 'cpp')

root_include = include_directories('.')
# The installed library needs only these.
simulator_deps = [
  declare_dependency(include_directories: root_include),
  dependency('fmt'),
  dependency('libdeflate'),
  dependency('libxxhash').partial_dependency(compile_args: true, includes: true),
  dependency('nlohmann_json'),
  dependency('yaml-cpp'),
  dependency('zlib'),
]
system_deps = simulator_deps + [
  dependency('blkid'),
  dependency('boost', version: '>= 1.81'),
  dependency('fuse3', version: '>= 3.5', include_type: 'system'),
  dependency('liburing', version: '>= 2.3'),
  # Debian 12's libnvme.pc requires development packages that libnvme-dev does not depend on.
  compiler.find_library('nvme', has_headers: 'libnvme.h'),
  dependency('pugixml'),
  dependency('spdlog'),
  compiler.find_library('SQLiteCpp'),
  dependency('sqlite3'),
  dependency('threads'),
]
assert(compiler.has_header_symbol('libnvme.h', 'nvme_resv_report_args'),
  'Drydock needs libnvme 1.x, because version 3 has another API; install the 1.x development package')

# Each unit is one static library. A folder adds its files to the list UNIT_sources.
# These units reach the world only through engine/runtime.
sealed_units = ['engine_store', 'engine_replication', 'engine_broker', 'sim']
# A run spends its time in these. tools/optimise gives them further arguments.
profiled_units = ['run'] + sealed_units + ['checker']
profile_args = meson.get_external_property('profile_args', [], native: true)
# These make up the installed library.
core_units = profiled_units + ['drill', 'faults', 'traced']
simulator_units = core_units + ['spec', 'readers', 'page']
hot_units = core_units + ['linux', 'render', 'batch']
# These mostly wait, or run once per command. Optimising them fully would only slow the build.
cold_units = ['spec', 'readers', 'page', 'real_world', 'serve', 'command', 'search', 'fidelity', 'embedded']
cold_args = compiler.get_id() == 'gcc' and get_option('optimization') == '2' ? ['-Og'] : []

foreach unit : hot_units + cold_units
  set_variable(unit + '_sources', [])
endforeach
subdir('engine')
subdir('sim')
subdir('faults')
subdir('reports')
subdir('scenarios/src')
subdir('tools')

# The registry is a library of its own, so that a test can link another one.
registry_lib = static_library('ha_registry', ha_registry, dependencies: simulator_deps)
sealed_libs = []
simulator_libs = []
hot_libs = []
cold_libs = [version_lib]
foreach unit : hot_units + cold_units
  unit_args = unit in profiled_units ? profile_args : []
  lib = static_library(unit, get_variable(unit + '_sources'),
    dependencies: unit in simulator_units ? simulator_deps : system_deps,
    cpp_args: unit in cold_units ? cold_args : unit_args)
  sealed_libs += unit in sealed_units ? lib : []
  simulator_libs += unit in simulator_units ? lib : []
  hot_libs += unit in hot_units ? lib : []
  cold_libs += unit in cold_units ? lib : []
endforeach
# The linker keeps the first copy of an inline function that it sees. A program whose speed matters
# therefore has its own code in a library, and says `link_whole: hot_libs + ITS_LIBRARY`.
product_dep = declare_dependency(link_with: hot_libs + cold_libs + registry_lib, dependencies: system_deps)

subdir('tools/cli')
subdir('tools/library')
subdir('tools/install')
# Before version 1.7, `meson install` builds every test that is defined. So a plain `meson setup`
# defines none; see tests/native.ini.
if meson.get_external_property('tests', false, native: true)
  subdir('tests')
endif
