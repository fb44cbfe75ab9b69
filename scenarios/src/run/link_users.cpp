#include "scenarios/src/run/link_users.hpp"

#include <algorithm>

namespace drydock::scenarios {
namespace {

bool may_have_topic(const Drill& drill, const faults::Plan& plan, const Node& broker,
                    const std::string& name) {
  const auto topic = std::ranges::find(drill.topics, name, &TopicSpec::name);
  return topic == drill.topics.end() || topic->groups.empty() ||
         std::ranges::count(topic->groups, broker.group) > 0 ||
         std::ranges::count(plan.faults, faults::FaultKind::operator_create_topic,
                            &faults::Fault::kind) > 0;
}

// Returns true if `node` is one of Drydock's clients, and never connects to `peer`.
bool avoids(const Cluster& cluster, const faults::Plan& plan, const Node& node, const Node& peer) {
  const Drill& drill = cluster.drill;
  const auto never_connects = [&](const auto& client) {
    if (client.name != node.name) return false;
    if (peer.kind == NodeKind::proxy) return !client.through_proxy;
    // The model connects every client to the brokers.
    if (client.through_proxy && cluster.experiment.world().rocketmq)
      return peer.kind != NodeKind::broker || !drill.proxies || !drill.proxies->local;
    if (peer.kind == NodeKind::name_server) return !client.broker.empty();
    if (peer.kind == NodeKind::broker)
      return client.broker.empty() && !may_have_topic(drill, plan, peer, client.topic);
    return peer.kind == NodeKind::producer || peer.kind == NodeKind::consumer;
  };
  return std::ranges::any_of(drill.producers, never_connects) ||
         std::ranges::any_of(drill.consumers, never_connects);
}

bool serves(const Node& node, faults::Traffic traffic) {
  using enum faults::Traffic;
  if (node.kind == NodeKind::name_server) return traffic == all || traffic == name_service;
  if (node.kind == NodeKind::broker) return traffic != name_service;
  return traffic == all || (node.kind == NodeKind::proxy && traffic == clients);
}

}  // namespace

bool may_talk(const Cluster& cluster, const faults::Plan& plan, faults::Traffic traffic,
              const Node& one, const Node& other) {
  return (serves(one, traffic) || serves(other, traffic)) && !avoids(cluster, plan, one, other) &&
         !avoids(cluster, plan, other, one);
}

}  // namespace drydock::scenarios
