// A user's brokers, each with a shadow on a shared disk.

#include "scenarios/src/spec/cluster_rules.hpp"

namespace drydock::scenarios {
namespace {

class FencedCluster final : public ClusterRules {
 public:
  bool allows_slaves() const override { return false; }
  std::optional<ModeExample> example(RocketMqRelease /*release*/) const override {
    return ModeExample{6};
  }
  // A cloud volume can be attached only in its own zone.
  void add_to(Topology& topology, const ClusterSpec& /*cluster*/) const override {
    for (const Topology::Broker& broker : topology.new_brokers) {
      const std::string disk = topology.share_disk(broker, broker.position);
      topology.json["brokers"][broker.name]["fencing"]["disk"] = disk;
      for (const char* const key : {"health", "watchdog"})
        topology.json["brokers"][broker.name]["fencing"].emplace(key, "auto");
    }
  }
  void describe(const ClusterSpec& /*cluster*/, const GroupSpec& /*group*/,
                GroupTraits& traits) const override {
    describe_moving_store(traits);
    // The shadow fences the old host before that host has written its page cache.
    traits.kill_gap = traits.power_gap;
    traits.facts["late-acks"] =
        "RocketMQ answers SEND_OK after a failed flush, until a watchdog or its prober kills it.";
    traits.risk =
        "Even with the watchdog, RocketMQ loses messages after disk errors, and in some runs in "
        "which its whole host freezes.";
  }
};

}  // namespace

const ClusterRules& fenced_cluster_rules() {
  static const FencedCluster rules;
  return rules;
}

}  // namespace drydock::scenarios
