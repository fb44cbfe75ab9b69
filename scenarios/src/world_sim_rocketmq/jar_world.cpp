#include "scenarios/src/world_sim_rocketmq/jar_world.hpp"

#include <fmt/format.h>

#include <deque>
#include <filesystem>

#include "reports/record/numbers.hpp"
#include "scenarios/src/drill/digest.hpp"
#include "scenarios/src/rocketmq/client_classes.hpp"
#include "scenarios/src/rocketmq/consumed_queues.hpp"
#include "scenarios/src/world_sim/other_servers.hpp"
#include "scenarios/src/world_sim_rocketmq/archive_cache.hpp"
#include "scenarios/src/world_sim_rocketmq/traced_jvm.hpp"
#include "scenarios/src/world_sim_rocketmq/traced_run.hpp"

namespace drydock::scenarios {
namespace {

// If the cell's values do not fit into a file name, a digest keeps the names distinct.
std::string log_name_of(const reports::CellId& cell, std::uint64_t seed) {
  std::string values;
  for (const auto& [axis, value] : cell) values += value + ".";
  std::string name = values.substr(0, 120);
  std::ranges::replace_if(
      name, [](unsigned char c) { return std::isalnum(c) == 0 && c != '-' && c != '.'; }, '_');
  if (name != values) name += digest(values).substr(0, 8) + ".";
  return fmt::format("{}seed-{}", name, seed);
}

bool wants_call_logs() {
  try {
    return !sim::traced::CallLog::wanted_directory().empty();
  } catch (const std::runtime_error& error) {
    throw InputError(error.what());
  }
}

class JarServers final : public OtherServers {
 public:
  JarServers(ServerGroup group, std::uint64_t seed)
      : run_{std::move(group)}, log_name_(log_name_of(run_.group.cell.id, seed)) {
    add_archive(run_.group.install);
    for (const auto& [name, other] : run_.group.install.others) add_archive(*other);
  }

  void log_to(const std::string& directory) {
    log_path_ = directory + "/" + log_name_ + ".log";
    run_.log.open(log_path_);
    run_.log << kLogHeading;
  }

  Task<void> run(sim::SimProcess& process, const ProgramSpec& spec, Observer& observer) override {
    if (spec.client != nullptr) return run_traced_client(run_, process, spec, observer);
    return run_traced_server(run_, process, spec, observer);
  }
  void check() const override {
    if (!run_.internal_error.empty()) throw std::runtime_error(run_.internal_error);
    if (!run_.problem.empty()) throw NotSimulated(run_.problem);
    if (!run_.log) throw std::runtime_error(log_path_ + ": cannot be written; use another --out");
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
  void copy_log_to(std::vector<std::string>& lines) override { run_.log_copy = &lines; }
  void log_calls(int copy) override {
    run_.calls = std::make_unique<sim::traced::CallLog>(
        copy == 0 ? log_name_ : fmt::format("{}.copy-{}", log_name_, copy));
  }
  std::string first_different_call(OtherServers& other) override {
    return run_.calls->first_difference(*dynamic_cast<JarServers&>(other).run_.calls);
  }

 private:
  void add_archive(const RocketMqInstall& install) {
    run_.jars[install.class_path].archive = archives_.emplace_back(install).path();
  }
  std::map<std::string, std::string> platform_with(const RocketMqInstall& install) const {
    const TracedJars& jars = run_.jars.at(install.class_path);
    return platform_of(install, jars.real_files, jars.listings);
  }

  std::deque<CachedArchive> archives_;
  TracedRun run_;
  std::string log_name_;
  std::string log_path_;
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
    if (!logs.empty() && !repeat) servers->log_to(logs);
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
