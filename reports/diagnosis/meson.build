reports_diagnosis_deps = [reports_record_dep, reports_waits_dep, fmt_dep]
reports_diagnosis_lib = static_library('reports-diagnosis',
  'causes.cpp',
  'diagnosis.cpp',
  'failed_sends.cpp',
  dependencies: reports_diagnosis_deps,
  include_directories: root_include)
reports_diagnosis_dep = declare_dependency(link_with: reports_diagnosis_lib,
  dependencies: reports_diagnosis_deps)
