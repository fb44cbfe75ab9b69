// drydock serve prober: the unprivileged process that decides which node serves one volume.
#include <fcntl.h>
#include <spdlog/sinks/stdout_sinks.h>
#include <sys/file.h>
#include <unistd.h>

#include "engine/fencing/agent_link.hpp"
#include "engine/fencing/prober.hpp"
#include "engine/wire/endpoint_text.hpp"
#include "scenarios/src/drill/units.hpp"
#include "scenarios/src/readers/input_file.hpp"
#include "tools/node/application.hpp"
#include "tools/node/health_servers.hpp"
#include "tools/node/keeper.hpp"
#include "tools/node/lease_partition.hpp"
#include "tools/node/node_access.hpp"
#include "tools/node/node_commands.hpp"
#include "tools/node/node_drill.hpp"
#include "tools/node/node_service.hpp"
#include "tools/node/step_log.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {
namespace {

constexpr std::array kTearDownSteps = {FenceStep::stop_service, FenceStep::stop_process,
                                       FenceStep::unmount};
// systemd kills a unit 90 s after it has asked it to stop.
constexpr Duration kCleanStopMax = Duration::s(60);

std::uint8_t volume_index(const NodeConf& conf, const std::string& name) {
  std::vector<std::string> names;
  for (const NodeVolume& volume : conf.volumes) {
    if (volume.name == name) return static_cast<std::uint8_t>(names.size());
    names.push_back(volume.name);
  }
  throw scenarios::InputError(conf.source.file + ": " + unknown_name("volume", name, names));
}

// A prober that is asked to stop also stops its broker and unmounts the disk. Otherwise that broker
// would keep running without supervision after the peer has taken the disk.
Task<void> tear_down_volume(Context& context, const ProberConfiguration& prober, bool& torn_down) {
  AgentLink agent(context.network, prober.agent_port);
  for (const FenceStep step : kTearDownSteps) {
    const AgentRequest request{prober.secret, prober.volume, step, prober.rules.self};
    const bool polite = step == FenceStep::stop_service;
    const Duration limit = polite ? std::max(prober.rules.window(),
                                             std::min(prober.rules.step_timeout / 2, kCleanStopMax))
                                  : prober.rules.step_timeout;
    Result<FenceView> done = co_await agent.ask(request, context.clock.now() + limit);
    torn_down = done.has_value();
    std::string_view outcome = done ? "done" : name_of(done.error().code());
    if (!done && done.error() == ErrorCode::permission_denied)
      outcome = "failed; see the agent's log";
    if (!done && done.error() == ErrorCode::timed_out && polite)
      outcome = "timed out, so the application is killed";
    context.observer.log(done ? LogLevel::info : LogLevel::warning,
                         fmt::format("shutdown: {}: {}", name_of(step), outcome));
  }
}

std::string readiness_hint(const NodeVolume& volume) {
  const NodeApplication& application = volume.application;
  return fmt::format("; {} did not {}; see the agent's log",
                     volume.runs_own_broker() ? "the broker" : command_text(application.start),
                     application.ready.empty() ? "answer at " + to_text(volume.listen)
                                               : "pass " + command_text(application.ready));
}

}  // namespace

int serve_prober(const ServeProberOptions& options) {
  return run_node_prober(options, NodeDrill());
}

int run_node_prober(const ServeProberOptions& options, const NodeDrill& drill) {
  const NodeConf conf = parse_node_conf(options.conf, readers::read_file(options.conf));
  const std::uint8_t index = volume_index(conf, options.volume);
  const NodeVolume& volume = conf.volumes[index];
  if (::geteuid() != find_node_user(conf).id) {
    conf.refuse("/user",
                "the agent admits only the user '" + conf.user + "'; run the prober as that user");
  }
  ProberConfiguration prober{.rules = volume.rules,
                             .place = {.canary_file = volume.mount + "/canary"},
                             .broker_port = volume.listen.port,
                             .agent_port = kAgentPort,
                             .volume = index,
                             .secret = load_secret(conf, volume),
                             .name_servers = health_servers_of(conf, volume),
                             .asks_store = volume.runs_own_broker()};
  prober.rules.bugs = drill.bugs;
  // A second prober would stop the first one's broker. Both can open the secret's file to lock it.
  const on_linux::OwnedDescriptor lock(::open(volume.secret_file.c_str(), O_RDONLY | O_CLOEXEC));
  if (::flock(lock.get(), LOCK_EX | LOCK_NB) != 0) {
    conf.refuse("/volumes/" + volume.name,
                "a prober of this volume is running; stop that one first");
  }

  spdlog::logger logger =
      make_node_logger(volume.name, std::make_shared<spdlog::sinks::stderr_sink_st>());
  if (options.verbose) logger.set_level(spdlog::level::debug);
  StepLog steps(logger, readiness_hint(volume));
  const Clock* clock = nullptr;
  on_linux::LinuxWorld world(
      {.seed = on_linux::draw_seed(),
       .log_sink = [&](std::string_view, LogLevel level,
                       const std::string& line) { log_engine_line(logger, level, line); },
       .event_sink =
           [&](std::string_view, EventName name, std::int64_t a, std::int64_t b) {
             steps.event(name, a, b, clock->now());
             drill.event(name, a, b);
           }});
  clock = &world.clock();

  prober.set_watchdog = [&](Deadline expiry) {
    if (set_watchdog(conf, volume, expiry)) return true;
    if (volume.rules.watchdog) logger.error("cannot set the watchdog; restart the agent");
    return false;
  };
  ReadinessCommand readiness(volume);
  bool torn_down = false;
  NodeService service;
  service.chaos = drill.chaos;
  // The secret is sent only to a process of root.
  service.socket = {.port = kAgentPort,
                    .path = conf.socket(),
                    .admits = [](on_linux::PeerCredentials agent) { return agent.user == 0; }};
  if (volume.listen.address != 0) service.address = volume.listen.address;
  service.metrics_at = volume.prober_metrics;
  service.metrics = [&steps] { return steps.metrics(); };
  service.program = [&](Context& context) {
    logger.info("started as node {} with a window of {}", volume.rules.self.node,
                scenarios::text_of(volume.rules.window()));
    for (const Endpoint server : prober.name_servers)
      logger.info("the health checks ask the name server {}", to_text(server));
    if (!volume.rules.quiesce) {
      logger.warn(
          "set fencing/quiesce, or an interrupted takeover may {}",
          volume.rules.claims_wait ? "never be completed" : "let a late write damage the store");
    }
    auto leases =
        std::make_unique<LeasePartition>(world.operations(), volume.partition(kLeasePartition),
                                         context.observer, drill.lease_written);
    if (!volume.application.ready.empty())
      prober.readiness = [&](Deadline deadline) { return readiness.run(context, deadline); };
    prober.tear_down = [&] { return tear_down_volume(context, prober, torn_down); };
    return run_prober(context, prober, std::move(leases));
  };
  run_node_service(world, world.spawn("prober"), service);
  if (torn_down) {
    logger.info("stopped cleanly");
    return 0;
  }
  logger.error(
      "stopped, but {0} may still be mounted or have lost writes; see the agent's log, end what "
      "`fuser -vm {0}` lists, and start the prober again",
      volume.mount);
  return 1;
}

}  // namespace drydock::cli
