reports_agreement_lib = static_library('reports-agreement',
  'agreement.cpp',
  'confirmation.cpp',
  'confirmation_json.cpp',
  'confirmation_text.cpp',
  dependencies: [reports_render_dep, json_dep],
  include_directories: root_include)
reports_agreement_dep = declare_dependency(link_with: reports_agreement_lib, dependencies: reports_render_dep)
