#include "scenarios/src/world_sim_rocketmq/jar_world.hpp"

#include <fmt/format.h>

#include <deque>
#include <filesystem>

#include "reports/record/numbers.hpp"
#include "scenarios/src/rocketmq/access_control.hpp"
#include "scenarios/src/rocketmq/client_classes.hpp"
#include "scenarios/src/rocketmq/consumed_queues.hpp"
#include "scenarios/src/traced/archive_cache.hpp"
#include "scenarios/src/world_sim_rocketmq/class_archive.hpp"
#include "scenarios/src/world_sim_rocketmq/log_witness.hpp"
#include "scenarios/src/world_sim_rocketmq/traced_jvm.hpp"
#include "scenarios/src/world_sim_rocketmq/traced_run.hpp"

namespace drydock::scenarios {
namespace {

class JarServers final : public DrillNodes {
 public:
  JarServers(ServerGroup group, std::uint64_t seed)
      : DrillNodes(group.cell.id, seed), run_{*this, std::move(group)} {
    run_.group.checks_access = has_access_control(run_.group.experiment, run_.group.cell);
    on_log_line = std::bind_front(&LogWitness::take, &witness_);
    const RocketMqInstall& install = run_.group.install;
    const auto grpc =
        std::ranges::find_if(install.others, [](const auto& each) { return is_grpc(each.first); });
    add_archive(install, grpc == install.others.end() ? "" : grpc->first, install);
    for (const auto& [name, other] : install.others)
      is_grpc(name) ? add_archive(install, name, *other) : add_archive(*other, "", *other);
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
  Network::RequestSigner request_signer() const override {
    return run_.group.checks_access ? signed_request : nullptr;
  }
  bool proxy_had_request(const std::string& name, std::int64_t until_ns) const override {
    const auto first = run_.first_request_ns.find(name);
    return first != run_.first_request_ns.end() && first->second <= until_ns;
  }
  void amend(reports::RunResult& run) override {
    check();
    remove_unobserved(run_.group.experiment, run_.group.cell, Watched::by_tracer, run);
    witness_.amend(run);
    run.platform = platform_with(run_.group.install);
    for (const auto& [name, other] : run_.group.install.others) {
      for (const auto& [part, value] : platform_with(*other)) {
        if (run.platform.try_emplace(part, value).first->second != value)
          run.platform[fmt::format("{} of {}", part, name)] = value;
      }
    }
  }

  void set_witness(BrokerWitness& witness) { run_.witness = &witness; }

 private:
  // The archive of `jars` lists the classes that a run of `servers` with this client has loaded.
  void add_archive(const RocketMqInstall& servers, const std::string& grpc_client,
                   const RocketMqInstall& jars) {
    const std::string of_servers = &jars == &servers ? "" : run_.jars[servers.class_path].archive;
    const auto make = [&] { return make_class_archive(servers, grpc_client, jars, of_servers); };
    std::map<std::string, std::string> inputs = shown_jars(servers);
    inputs.merge(shown_jars(servers.named(grpc_client)));
    const std::string name = digest_of_programs(jars.jdk, std::move(inputs));
    run_.jars[jars.class_path].archive =
        archives_.emplace_back(jars.cache, name, "these jars", make).path();
  }
  std::map<std::string, std::string> platform_with(const RocketMqInstall& install) const {
    RealUse used = run_.jars.at(install.class_path).used;
    used.files.merge(shown_jars(install));
    return platform_of(install.jdk, std::move(used));
  }

  std::deque<CachedArchive> archives_;
  LogWitness witness_;
  TracedRun run_;
};

void list_inputs(const RocketMqInstall& install, std::vector<std::string>& inputs) {
  inputs.insert(inputs.end(), {install.jdk.home, install.class_path, install.version});
  for (const auto& [key, value] : install.new_keys) inputs.insert(inputs.end(), {key, value});
  for (const auto& [name, other] : install.others) {
    inputs.push_back(name);
    list_inputs(*other, inputs);
  }
}

}  // namespace

void set_witness(OtherServers& servers, BrokerWitness& witness) {
  dynamic_cast<JarServers&>(servers).set_witness(witness);
}

void use_jars(Experiment& experiment, std::map<reports::CellId, RocketMqInstall> installs,
              std::string logs) {
  for (Cell& cell : experiment.cells) {
    const RocketMqInstall& install = installs.at(cell.id);
    cell.real_inputs.push_back(logs);
    list_inputs(install, cell.real_inputs);
    check_jars(install);
    prepare_launcher(install);
    for (const auto& [name, other] : install.others) {
      check_jars(*other);
      prepare_launcher(*other);
    }
    for (const std::string& client : clients_in(drill_of(experiment, cell), cell)) {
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

}  // namespace drydock::scenarios
