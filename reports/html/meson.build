page_template = custom_target('page_template',
  command: [python3_of_build, files('bundle.py'), find_program('esbuild'), '@OUTPUT@'],
  depend_files: files('bundle.py', 'charts.ts', 'data.ts', 'details.ts', 'dom.ts', 'format.ts', 'main.ts',
    'output.ts', 'own_run.ts', 'page.css', 'report.ts', 'screen.ts', 'timeline.ts', 'trend.ts'),
  output: ['page_template.cpp', 'notices.txt'])
page_sources += [page_template[0], files('page_data.cpp')]
render_sources += files(
  'page.cpp',
)
