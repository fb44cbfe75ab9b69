#include "scenarios/src/world_sim_rocketmq/jar_world.hpp"

#include <fmt/format.h>

#include <deque>
#include <filesystem>

#include "reports/record/numbers.hpp"
#include "scenarios/src/rocketmq/client_classes.hpp"
#include "scenarios/src/rocketmq/consumed_queues.hpp"
#include "scenarios/src/traced/archive_cache.hpp"
#include "scenarios/src/world_sim_rocketmq/class_archive.hpp"
#include "scenarios/src/world_sim_rocketmq/traced_jvm.hpp"
#include "scenarios/src/world_sim_rocketmq/traced_run.hpp"

namespace drydock::scenarios {
namespace {

class JarServers final : public DrillNodes {
 public:
  JarServers(ServerGroup group, std::uint64_t seed)
      : DrillNodes(group.cell.id, seed), run_{*this, std::move(group)} {
    add_archive(run_.group.install);
    for (const auto& [name, other] : run_.group.install.others) add_archive(*other);
  }

  Task<void> run(sim::SimProcess& process, const ProgramSpec& spec, Observer& observer) override {
    if (spec.client != nullptr) return run_traced_client(run_, process, spec, observer);
    return run_traced_server(run_, process, spec, observer);
  }
  World::FinalConsumer final_consumer(Endpoint broker) override {
    return [&drill = drill_of(run_.group.experiment, run_.group.cell), broker](
               Context& context, reports::FinalStore& store) {
      return read_with_pulls(context, drill, broker, store);
    };
  }
  void amend(reports::RunResult& run) override {
    check();
    remove_unobserved(run_.group.experiment, run_.group.cell, Watched::by_tracer, run);
    run.platform = platform_with(run_.group.install);
    for (const auto& [name, other] : run_.group.install.others) {
      for (const auto& [part, value] : platform_with(*other)) {
        if (run.platform.try_emplace(part, value).first->second != value)
          run.platform[fmt::format("{} of {}", part, name)] = value;
      }
    }
  }

 private:
  void add_archive(const RocketMqInstall& install) {
    const auto make = [&install] { return make_class_archive(install); };
    const std::string name = digest_of_programs(install.jdk, shown_jars(install));
    run_.jars[install.class_path].archive =
        archives_.emplace_back(install.cache, name, "these jars", make).path();
  }
  std::map<std::string, std::string> platform_with(const RocketMqInstall& install) const {
    RealUse used = run_.jars.at(install.class_path).used;
    used.files.merge(shown_jars(install));
    return platform_of(install.jdk, std::move(used));
  }

  std::deque<CachedArchive> archives_;
  TracedRun run_;
};

}  // namespace

void use_jars(Experiment& experiment, std::map<reports::CellId, RocketMqInstall> installs,
              std::string logs) {
  for (const Cell& cell : experiment.cells) {
    const RocketMqInstall& install = installs.at(cell.id);
    check_jars(install);
    for (const auto& [name, other] : install.others) check_jars(*other);
    for (const std::string& client : clients_of(drill_of(experiment, cell))) {
      if (asks_for_java(client) &&
          !std::filesystem::exists(client_classes_of(install.named(client))))
        prepare_rocketmq(install.named(client), ScratchDirectory());
    }
  }
  describe_jdks(installs, experiment);
  experiment.servers = [installs = std::move(installs), logs = std::move(logs),
                        logs_calls = wants_call_logs()](const Experiment& whole, const Cell& cell,
                                                        std::uint64_t seed, bool repeat) {
    auto servers =
        std::make_shared<JarServers>(ServerGroup{whole, cell, installs.at(cell.id)}, seed);
    if (!logs.empty() && !repeat) servers->log_to(logs, kLogHeading);
    if (logs_calls && !repeat) servers->log_calls(0);
    return servers;
  };
}

Experiment without_jars(Experiment experiment) {
  experiment.servers = nullptr;
  experiment.facts.world = reports::kModelWorld.name;
  return experiment;
}

}  // namespace drydock::scenarios
