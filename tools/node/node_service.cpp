#include "tools/node/node_service.hpp"

#include <cstring>

#include "engine/broker/admin/metrics_server.hpp"
#include "engine/types/present.hpp"
#include "engine/wire/endpoint_text.hpp"
#include "scenarios/src/drill/drill.hpp"
#include "tools/support/linux_program.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {
namespace {

Context with_network(const Context& c, Network& network, Chaos* chaos = nullptr) {
  return {c.scope,    c.clock,    c.random,  network,
          c.files,    c.workers,  c.compute, chaos != nullptr ? *chaos : c.chaos,
          c.observer, c.terminate};
}

Task<std::string> metrics_page(const NodeService& service) { co_return service.metrics(); }

Task<void> serve_with_metrics(const NodeService& service, Context& context,
                              Context& metrics_context, Result<void>& listening) {
  MetricsServer metrics(metrics_context, [&service] { return metrics_page(service); });
  if (service.metrics_at) listening = metrics.listen(service.metrics_at->port);
  if (!listening) co_return;
  co_await service.program(context);
  co_await metrics.stop();
}

}  // namespace

spdlog::logger make_node_logger(std::string name, spdlog::sink_ptr sink) {
  spdlog::logger logger(std::move(name), std::move(sink));
  logger.set_pattern("%Y-%m-%dT%H:%M:%S.%fZ %l %n: %v", spdlog::pattern_time_type::utc);
  logger.flush_on(spdlog::level::trace);
  return logger;
}

void log_engine_line(spdlog::logger& logger, LogLevel level, const std::string& line) {
  constexpr std::array kLevels = {spdlog::level::debug, spdlog::level::info, spdlog::level::warn,
                                  spdlog::level::err};
  logger.log(kLevels.at(static_cast<std::size_t>(level)), "{}", printable(line));
}

void run_node_service(on_linux::LinuxWorld& world, on_linux::LinuxProcess& process,
                      const NodeService& service) {
  on_linux::LocalSocketNetwork network(world.executor(), service.address, service.socket);
  on_linux::LinuxNetwork metrics_network(
      world.executor(), service.metrics_at.value_or(Endpoint()).address, &process.observer());
  Context context = with_network(process.context(), network, service.chaos);
  Context metrics_context = with_network(process.context(), metrics_network);
  Result<void> listening;
  process.start(
      [&](Context&) { return serve_with_metrics(service, context, metrics_context, listening); });
  run_to_end(world, process);
  if (listening) return;
  throw scenarios::InputError("cannot serve metrics on " + to_text(present(service.metrics_at)) +
                              ": " + std::strerror(listening.error().status()) +
                              "; choose another address in the node's file");
}

}  // namespace drydock::cli
