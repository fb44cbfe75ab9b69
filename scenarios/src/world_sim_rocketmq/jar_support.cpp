#include <fmt/format.h>

#include "scenarios/src/rocketmq/access_control.hpp"
#include "scenarios/src/rocketmq/server_options.hpp"
#include "scenarios/src/world_sim_rocketmq/jar_world.hpp"

namespace drydock::scenarios {
namespace {

// Returns a key of the scenario that only the model of a JVM obeys.
Reason modelled_jvm_key(const JvmSpec& jvm) {
  if (!jvm.gc_log.empty()) return "gc_log";
  if (!jvm.perf_data.empty()) return "perf_data";
  if (jvm.states_safepoint_interval) return "safepoint_interval";
  if (jvm.young_pause != JvmSpec().young_pause) return "young_pause";
  return std::nullopt;
}

}  // namespace

Reason why_not_on_jars(const Experiment& experiment, const Cell& cell) {
  const Drill& drill = drill_of(experiment, cell);
  if (drill.brokers.empty()) return "a drill without brokers";
  if (drill.store != nullptr) return "an aged store";
  return why_not_with_real_servers(drill, cell, Watched::by_tracer);
}

void describe_for_jars(Experiment& experiment) {
  reports::DrillFacts& facts = experiment.facts;
  facts.notes.add_all(
      NoteKind::assumption,
      {"servers: their timers start with the run, and a seed moves them by less than a second",
       "servers: a clean stop takes as long as RocketMQ waits; their logs are not on the simulated "
       "disk",
       "JVMs: they have 4 processors and the serial collector, and a collection stops no other "
       "thread"});
  for (const Cell& cell : experiment.cells) {
    const Drill& drill = drill_of(experiment, cell);
    if (has_access_control(experiment, cell)) {
      facts.notes.erase_if([](const reports::Note& note) {
        return note.text.contains("the model assumes that all clients are authorised");
      });
      facts.notes.add(NoteKind::notice,
                      "Access control is on. All clients use one administrator's account that "
                      "Drydock has made, so your own accounts and policies are not tested.");
    }
    for (const BrokerSpec& broker : drill.brokers) {
      Reason key = modelled_jvm_key(broker.jvm);
      if (std::ranges::find(drill.hosts, broker.host, &HostSpec::name)->cpu) key = "cpu";
      if (key)
        facts.notes.add(NoteKind::unsimulated,
                        fmt::format("The scenario's {} has no effect on RocketMQ's "
                                    "jars. Remove it, or use --world sim.",
                                    *key));
    }
  }
}

void describe_jdks(const std::map<reports::CellId, RocketMqInstall>& installs,
                   Experiment& experiment) {
  std::set<std::string> versions;
  std::set<std::string> clients;
  for (const Cell& cell : experiment.cells) {
    const RocketMqInstall& install = installs.at(cell.id);
    versions.insert(install.jdk.version);
    describe_jvms(install, drill_of(experiment, cell), Watched::by_tracer, experiment.facts.notes);
    for (const std::string& client : clients_of(drill_of(experiment, cell)))
      clients.insert(!asks_for_java(client)     ? "Drydock's"
                     : is_grpc(client)          ? "gRPC " + client.substr(client.find('-') + 1)
                     : client == kServersClient ? "RocketMQ's"
                                                : "RocketMQ " + client + "'s");
  }
  experiment.facts.notes.put_first(
      NoteKind::notice,
      fmt::format(
          "RocketMQ's own servers run on JDK {}{}. Computation takes "
          "no virtual time here, so latencies and throughput mean little.",
          fmt::join(versions, " and "),
          clients.empty() ? "" : fmt::format(", with {} clients", fmt::join(clients, " and "))));
}

}  // namespace drydock::scenarios
