# Properties with generated cases and shrinking, in one program. Each group runs with a fixed seed and
# its own number of cases. Set RC_PARAMS yourself to try other seeds.
rapidcheck_dep = compiler.find_library('rapidcheck')

property_lib = static_library('property',
  'block_laws.cpp',
  'broker_laws.cpp',
  'codec_laws.cpp',
  'controller_laws.cpp',
  'fence_laws.cpp',
  'file_laws.cpp',
  'page_laws.cpp',
  'plan_laws.cpp',
  'prober_laws.cpp',
  'raft_laws.cpp',
  'recovery_laws.cpp',
  'reservation_laws.cpp',
  'scope_laws.cpp',
  'store_laws.cpp',
  'stream_laws.cpp',
  '../support/file_model.cpp',
  dependencies: [product_dep, gtest_dep, rapidcheck_dep, source_root_dep, unoptimised_dep],
  build_by_default: false)

property_exe = executable('property', link_whole: [hot_libs, property_lib], build_by_default: false)

# name: [GoogleTest filter, RapidCheck parameters, number of cases in tools/test --long]
property_groups = {
  'runtime': ['ScopeLaws.*', 'seed=20261130', 4000],
  'files': ['FileLaws.*', 'seed=7 max_size=60', 400],
  'blocks': ['BlockLaws.*', 'seed=20261130', 500],
  'pages': ['PageLaws.*', 'seed=20261130 max_size=100', 400],
  'reservations': ['ReservationLaws.*', 'seed=20261130 max_size=80', 20000],
  'fences': ['FenceLaws.*', 'seed=20261130 max_size=300', 3000],
  'probers': ['ProberLaws.*', 'seed=20261225 max_size=40', 20000],
  'streams': ['StreamLaw.*', 'seed=7 max_size=200', 5000],
  'store': ['StoreLaws.*:RecoveryLaws.*', 'seed=20261130', 500],
  'plans': ['PlanLaws*', 'seed=20261130', 50],
  'controller': ['ControllerLaws.*', 'seed=20261226', 400],
  'dledger': ['DLedgerLaws.*', 'seed=20261226', 200],
  'raft': ['RaftLaws.*', 'seed=20261226 max_size=200', 3000],
  'broker': ['BrokerLaws.*', 'seed=20261130 max_size=60', 60],
}
# The last group takes every property that no other group names, so that none is left out.
named_properties = []
foreach name, group : property_groups
  named_properties += group[0]
endforeach
property_groups += {'codecs': ['-' + ':'.join(named_properties), 'seed=7 max_size=60', 400]}

foreach name, group : property_groups
  foreach suffix, cases : {'': group[2] / 10 + 5, '-long': group[2]}
    test('property-' + name + suffix, property_exe,
      args: '--gtest_filter=' + group[0],
      suite: suffix == '' ? ['property'] : ['property', 'long'], protocol: 'gtest', timeout: 600,
      env: {'RC_PARAMS': '@0@ max_success=@1@'.format(group[1], cases)})
  endforeach
endforeach
