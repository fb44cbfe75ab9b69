# This folder calls the operating system, so it is not a part of the sealed unit `sim`.
can_trace = host_machine.cpu_family() == 'x86_64'
untraced_sources = files('unavailable.cpp')
traced_sources = files('call_log.cpp')
if not can_trace
  traced_sources += untraced_sources
  subdir_done()
endif

# The shim must not get the build's options, such as a sanitizer.
traced_shim = custom_target('traced-shim',
  command: [compiler.cmd_array(), '-std=c++2b', '-O2', '-s', '-shared', '-fPIC', '-nostdlib', '-fno-stack-protector',
    '-fno-exceptions', '-Wl,-z,noseparate-code,-z,norelro,-Bsymbolic', '-I', meson.project_source_root(),
    '@INPUT@', '-o', '@OUTPUT@'],
  input: 'shim.cpp',
  depend_files: 'layout.hpp',
  output: 'shim.so')

traced_sources += files(
  'address_space.cpp',
  'call_signatures.cpp',
  'call_text.cpp',
  'calls/attributes.cpp',
  'calls/counters.cpp',
  'calls/descriptors.cpp',
  'calls/envelopes.cpp',
  'calls/exec.cpp',
  'calls/files.cpp',
  'calls/futexes.cpp',
  'calls/io.cpp',
  'calls/links.cpp',
  'calls/locks.cpp',
  'calls/machine.cpp',
  'calls/memory.cpp',
  'calls/names.cpp',
  'calls/polling.cpp',
  'calls/processes.cpp',
  'calls/shared_memory.cpp',
  'calls/signals.cpp',
  'calls/sockets.cpp',
  'calls/status.cpp',
  'calls/table.cpp',
  'calls/threads.cpp',
  'calls/time.cpp',
  'core_binding.cpp',
  'deadlocks.cpp',
  'filter.cpp',
  'interval_timer.cpp',
  'launch.cpp',
  'mappings.cpp',
  'memory_file.cpp',
  'open_file.cpp',
  'page_copies.cpp',
  'paths.cpp',
  'pipe.cpp',
  'posted_calls.cpp',
  'proc_files.cpp',
  'process.cpp',
  'process_tree.cpp',
  'processor.cpp',
  'real_file.cpp',
  'signals.cpp',
  'simulated_file.cpp',
  'socket_base.cpp',
  'socket_file.cpp',
  'spin.cpp',
  'streams.cpp',
  'thread_log.cpp',
  'thread_loop.cpp',
  'tracee.cpp',
  'unix_socket.cpp',
)
traced_sources += custom_target('traced-embedded',
  command: [python3_of_build, files('embed.py'), '@INPUT@', compiler.cmd_array()],
  input: traced_shim,
  capture: true,
  output: 'traced_embedded.cpp')
