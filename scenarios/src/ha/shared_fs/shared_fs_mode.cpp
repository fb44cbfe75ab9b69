// The mode shared-fs: the store is on a network file system, and the host that holds a lock there
// runs the broker. docs/reference/shared-storage.md describes it.
#include <fmt/format.h>

#include "scenarios/src/drill/units.hpp"
#include "scenarios/src/ha/ha_mode.hpp"
#include "scenarios/src/ha/shared_fs/shared_fs_deployment.hpp"

namespace drydock::scenarios {

const ClusterRules& shared_fs_cluster_rules();

namespace {

// Generated faults must be able to outlast a short lease, and a server's failover with its grace.
constexpr Duration kLeaseHold = Duration::s(12);

class SharedFsMode final : public HaMode {
 public:
  const ClusterRules& cluster_rules() const override { return shared_fs_cluster_rules(); }
  std::string_view name() const override { return "shared-fs"; }
  std::string_view section() const override { return "shared_fs"; }
  void fill_defaults(Json& topology, Json& movable) const override {
    fill_shared_fs_defaults(topology, movable);
  }
  bool moves_programs() const override { return true; }
  void read_section(const JsonAt& json, const Drill& drill, BrokerSpec& broker) const override {
    broker.ha_settings = read_shared_fs(json, broker.host, drill);
  }
  void complete(const JsonAt& topology, Drill& drill) const override {
    if (drill.ha == this) complete_shared_fs(topology, drill);
  }
  void check_load(const JsonAt& load, const Drill& drill) const override {
    if (drill.ha != this || !load.has("readers")) return;
    load.at("readers").report("is not supported together with shared_fs; remove it");
  }
  void check_fault(const JsonAt& json, const FaultSpec& fault, const Drill& drill) const override {
    if (drill.ha == this) check_shared_fs_fault(json, fault, drill);
  }
  bool owns_bug(SeededBug bug) const override { return is_of_shared_fs(bug); }
  bool runs_on(const BrokerSpec& broker, const std::string& host) const override {
    const auto* const spec = std::any_cast<SharedFsSpec>(&broker.ha_settings);
    return spec == nullptr ? broker.host == host : std::ranges::count(spec->clients, host) > 0;
  }

  void configure(const Drill& drill, std::vector<BrokerConfiguration>& brokers,
                 const IsGiven& /*is_given*/) const override {
    for (BrokerConfiguration& broker : brokers)
      put_store_under(shared_fs_of(drill).mount_point(), broker.store);
  }
  std::vector<std::string> guarantees(const Drill& drill,
                                      const BrokerConfiguration& /*master*/) const override {
    if (!shared_fs_of(drill).fencing)
      return {"shared file system without fencing: two hosts may write to the store at once"};
    return {
        "shared file system: flushed messages should survive the loss of a host or a file server, "
        "but not the loss of the file system's data"};
  }

  std::unique_ptr<Deployment> deploy(Cluster& cluster) const override {
    return std::make_unique<SharedFsDeployment>(cluster);
  }
  bool offers(faults::FaultKind kind) const override { return destroys_disk(kind); }

  std::vector<std::string> assumptions(const Drill& drill) const override {
    const SharedFsSpec& spec = shared_fs_of(drill);
    std::vector<std::string> lines = {fmt::format(
        "shared file system ({}): the lease is {} and the grace period {}; a file server fails "
        "over in {}, and the standby host tries the lock every {} (both assumed)",
        spec.protocol, text_of(spec.rules.lease), text_of(spec.rules.grace),
        range_text(spec.server_failover), text_of(spec.lock_poll))};
    if (spec.fencing) {
      lines.emplace_back(
          "shared file system: the server refuses all I/O of a host that has lost the lock "
          "(assumed; CephFS does that, but NFSv4 alone protects only the locked file)");
    }
    if (spec.protocol == "cephfs") {
      lines.emplace_back(
          "shared file system: a silent host keeps its lock for the whole lease (assumed; CephFS "
          "can evict it after 60 s if another client needs its capabilities)");
    }
    return lines;
  }

  void extend(const Drill& drill, faults::Arena& arena) const override {
    for (const std::string& host : shared_fs_of(drill).clients)
      arena.file_service.clients.push_back({host, lock_client_name(host)});
    for (const std::string& host : shared_fs_of(drill).servers)
      arena.file_service.servers.push_back({host, file_server_name(host)});
    arena.hold = kLeaseHold;
  }
  std::vector<std::string> damage_without_integrity() const override { return {"foreign_writes"}; }
  Duration time_to_move(const Drill& drill) const override {
    return shared_fs_of(drill).rules.lease + shared_fs_of(drill).lock_poll * 2 + Duration::s(1);
  }
  Duration extra_heal_time(const Drill& drill) const override {
    const SharedFsSpec& spec = shared_fs_of(drill);
    return longest(spec.server_failover) + spec.rules.grace + spec.rules.lease + spec.lock_poll * 2;
  }
};

}  // namespace

const HaMode& shared_fs_mode() {
  static const SharedFsMode mode;
  return mode;
}

}  // namespace drydock::scenarios
