// What only the programs in the packages need. link_static.py compiles this file.
//
// Debian has no static fmt or spdlog, so their functions are compiled here from the headers. The
// flag -fkeep-inline-functions emits them.
#include <fmt/format.h>
#include <nss.h>
#include <spdlog/sinks/rotating_file_sink.h>
#include <spdlog/sinks/stdout_sinks.h>
#include <spdlog/spdlog.h>

template class spdlog::sinks::base_sink<spdlog::details::null_mutex>;
template class spdlog::sinks::rotating_file_sink<spdlog::details::null_mutex>;
template class spdlog::sinks::stdout_sink_base<spdlog::details::console_nullmutex>;
template class spdlog::sinks::stderr_sink<spdlog::details::console_nullmutex>;

#if DRYDOCK_STATIC_LIBC
namespace {

// The machine's nsswitch.conf can name modules, which belong to the machine's own C library.
// Loading one could crash the program, so it uses only the two services that glibc has built in.
[[gnu::constructor]] void use_builtin_name_services() {
  ::__nss_configure_lookup("hosts", "files dns");
  ::__nss_configure_lookup("passwd", "files");
}

}  // namespace
#endif
