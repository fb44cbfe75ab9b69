// Fenced brokers: each store is on a shared disk, which a shadow on a second host takes over with
// NVMe reservations. docs/reference/fencing.md describes the protocol.
#include <fmt/format.h>

#include <algorithm>

#include "engine/fencing/reachability.hpp"
#include "engine/fencing/watchdog.hpp"
#include "engine/types/present.hpp"
#include "faults/plan/catalogue.hpp"
#include "reports/expect/metrics.hpp"
#include "scenarios/src/drill/movable.hpp"
#include "scenarios/src/drill/units.hpp"
#include "scenarios/src/ha/fenced/fenced_deployment.hpp"
#include "scenarios/src/ha/fenced/fenced_section.hpp"
#include "scenarios/src/ha/fenced/fenced_spec.hpp"
#include "scenarios/src/ha/fenced/simulated_watchdog.hpp"
#include "scenarios/src/ha/registry.hpp"

namespace drydock::scenarios {

const ClusterRules& fenced_cluster_rules();

namespace {

faults::Volume volume_for(const Drill& drill, const BrokerSpec& broker) {
  const auto node = [&broker](const std::string& host) {
    return faults::Volume::Node{host, agent_name(host), prober_name(broker.name, host)};
  };
  const SharedDiskSpec& disk = volume_of(drill, present(broker.fencing));
  return {broker.name,
          node(broker.host),
          node(present(broker.fencing).shadow_host),
          present(broker.fencing).window(),
          disk.claims_wait(),
          disk.disk.links,
          present(broker.fencing).quiesce.has_value(),
          present(broker.fencing).health.value_or(Duration())};
}

// Any two fenced brokers may come to run on one host.
void make_room(const Drill& drill, std::vector<BrokerConfiguration>& brokers) {
  constexpr std::uint16_t kPortsApart = 10;
  std::uint16_t port = BrokerConfiguration().listen_port;
  for (std::size_t i = 0; i < brokers.size(); ++i, port += kPortsApart) {
    brokers[i].listen_port = port;
    brokers[i].ha.listen_port = 0;
    StoreConfiguration& store = brokers[i].store;
    const std::string mount_point = mount_point_of(present(drill.brokers[i].fencing));
    const StoreDisk* const second = store_disk_of(drill.brokers[i]);
    if (second != nullptr) store.store_path_commit_log = store.commit_log_path();
    store.store_path_root.insert(0, second == nullptr ? mount_point : second->mount_point());
    if (!store.store_path_commit_log.empty()) store.store_path_commit_log.insert(0, mount_point);
  }
}

class FencedMode final : public HaMode {
 public:
  const ClusterRules& cluster_rules() const override { return fenced_cluster_rules(); }
  std::string_view name() const override { return "fenced"; }
  std::string_view section() const override { return "fencing"; }
  void read_section(const JsonAt& json, const Drill& drill, BrokerSpec& broker) const override {
    broker.fencing = read_fencing(json, broker.host, drill);
    read_store_disk(json, drill, broker);
  }
  bool moves_programs() const override { return true; }
  // A program is started, asked and stopped like the `application` of a real node.
  void complete_program(const JsonAt& json, const BrokerSpec& /*placed*/,
                        CommandSpec& program) const override {
    program.signals_all = true;
    if (json.at("ready").has("run")) return;
    json.at("ready").report(
        R"(must be {"run": COMMAND}, because a prober runs that before each renewal of its lease)");
  }
  void complete(const JsonAt& topology, Drill& drill) const override {
    // Another mode with a section for each broker checks the shared disks itself.
    if (drill.ha == this || drill.ha->section().empty()) complete_fencing(topology, drill);
  }
  void check_load(const JsonAt& load, const Drill& drill) const override {
    if (drill.ha != this || !load.has("readers")) return;
    load.at("readers").report("is not supported together with fenced brokers yet; remove it");
  }
  void check_fault(const JsonAt& json, const FaultSpec& fault, const Drill& drill) const override {
    if (drill.ha != this && offers(fault.kind) && outer_mode_of(drill).offers(fault.kind)) return;
    refuse_misplaced_fence_fault(json, fault, drill);
  }
  bool is_of_own_program(std::string_view name) const override {
    return name.starts_with("fence.");
  }
  bool owns_bug(SeededBug bug) const override { return is_of_fencing(bug); }
  bool owns_point(CrashPoint point) const override { return is_of_fencing(point); }
  bool owns_metric(reports::Metric metric) const override { return reports::is_of_fencing(metric); }
  bool runs_on(const BrokerSpec& broker, const std::string& host) const override {
    return broker.host == host || (broker.fencing && broker.fencing->shadow_host == host);
  }
  void configure(const Drill& drill, std::vector<BrokerConfiguration>& brokers,
                 const IsGiven& /*is_given*/) const override {
    make_room(drill, brokers);
  }
  std::vector<std::string> guarantees(const Drill& /*drill*/,
                                      const BrokerConfiguration& /*master*/) const override {
    return {
        "fencing: flushed messages should survive the loss of a host, but not the loss of the "
        "shared disk"};
  }

  std::unique_ptr<Deployment> deploy(Cluster& cluster) const override {
    return std::make_unique<FencedDeployment>(cluster);
  }
  bool offers(faults::FaultKind kind) const override {
    return entry_of(kind).subject == faults::Subject::volume;
  }

  std::vector<std::string> assumptions(const Drill& drill) const override {
    std::vector<std::string> lines;
    for (const BrokerSpec& broker : drill.movable()) {
      const std::string start = start_is_fixed(drill) ? text_of(present(broker.fencing).start)
                                                      : "the time of the timing profile";
      if (drill.moving_programs.empty())
        lines.push_back(
            broker.name + ": its program needs " + start +
            " to start, which adds directly to a takeover; a reservation command takes as "
            "long as a read, and a cache purge as long as its writes; the drill assigns "
            "its ports, and its paths are under " +
            fmt::format("/{}", fmt::join(disks_of(broker), " and /")));
      const std::optional<Duration> health = present(broker.fencing).health;
      lines.push_back(
          broker.name +
          (health
               ? ": a master gives up the disk if only its shadow has reached a name server for " +
                     text_of(*health)
               : ": a master without a network keeps the disk; health checks need fencing/health, "
                 "and a name server on a third host"));
      if (const FencingSpec& fencing = present(broker.fencing); fencing.watchdog) {
        lines.push_back(fmt::format(
            "{}: a watchdog expires {} after the latest renewal, and needs {} to kill the {}",
            broker.name, text_of(watchdog_time(fencing.interval, fencing.misses)),
            text_of(kWatchdogReaction), movable_noun(drill)));
      }
    }
    return lines;
  }

  std::vector<std::string> disk_assumptions(const Drill& drill) const override {
    std::vector<std::string> lines;
    for (const BrokerSpec& broker : drill.movable()) {
      if (time_in_doubt(present(broker.fencing)) == Duration()) continue;
      lines.push_back(broker.name +
                      ": its probers assume that no command stays in the disk for more than " +
                      text_of(present(present(broker.fencing).quiesce)));
    }
    return lines;
  }

  void extend(const Drill& drill, faults::Arena& arena) const override {
    for (const BrokerSpec& broker : drill.movable())
      arena.volumes.push_back(volume_for(drill, broker));
  }

  std::vector<std::string> damage_without_integrity() const override {
    return {"foreign_writes", "stale_reads", "dual_writers", "interrupted_recoveries"};
  }

  std::vector<std::string> conditions(const Drill& drill,
                                      const faults::Suspensions& suspended) const override {
    std::vector<std::string> all(1, "needless_handovers = 0");
    if (suspended.contains(faults::Guarantee::progress)) return all;
    Duration bound;
    for (const BrokerSpec& broker : drill.movable()) {
      bound =
          std::max(bound, masterless_bound(drill, broker) + time_in_doubt(present(broker.fencing)));
    }
    all.push_back("masterless <= " + text_of(bound));
    return all;
  }

  Duration time_to_move(const Drill& drill) const override {
    Duration longest;
    for (const BrokerSpec& each : drill.movable()) {
      const FencingSpec& fencing = present(each.fencing);
      longest = std::max(longest, fencing.window() * 3 + fencing.health.value_or(Duration()));
    }
    return longest;
  }

  Duration extra_heal_time(const Drill& drill) const override {
    Duration doubt;
    Duration penalty;  // A node that was cut off waits before it asks for a failback.
    for (const BrokerSpec& broker : drill.movable()) {
      if (present(broker.fencing).health) penalty = Reachability::kStableUptime;
      doubt = std::max(doubt, time_in_doubt(present(broker.fencing)));
    }
    // If that was in a failback, the next one waits twice as long.
    return doubt * 3 + penalty;
  }
};

}  // namespace

const HaMode& fenced_mode() {
  static const FencedMode mode;
  return mode;
}

}  // namespace drydock::scenarios
