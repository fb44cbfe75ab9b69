#include "scenarios/src/cluster/nodes.hpp"

#include <algorithm>

namespace drydock::scenarios {

Node& NodeTable::add(NodeKind kind, const std::string& name, const std::string& role,
                     HostHandle& host) {
  Node& node = nodes_.emplace_back(kind, name, role, host);
  if (kind == NodeKind::broker) node.index = brokers_++;
  listed_.insert(std::ranges::upper_bound(listed_, kind, {}, &Node::kind), &node);
  return node;
}

Node& NodeTable::add_spare(const Node& broker, HostHandle& host) {
  Node& spare = nodes_.emplace_back(broker.kind, broker.name, broker.role, host);
  spare.index = broker.index;
  spare.group = broker.group;
  spare.configuration = broker.configuration;
  spare.volume = broker.volume;
  spare.supervised = broker.supervised;
  spare.moves = broker.moves;
  if (spare.moves) return spare;
  spare.draw_times = [&spare, &broker] {
    spare.start_time = broker.start_time;
    spare.exit_time = broker.exit_time;
    spare.conf().replication_at_stop = broker.conf().replication_at_stop;
  };
  spare.draw_times();
  return spare;
}

// A spare comes after its broker.
void NodeTable::draw_times_again() {
  for (const Node& node : nodes_) {
    if (node.draw_times) node.draw_times();
  }
}

std::span<Node* const> NodeTable::of(NodeKind kind) const {
  return std::ranges::equal_range(all(), kind, {}, &Node::kind);
}

Node& NodeTable::movable(std::size_t index) const {
  if (brokers_ > 0) return broker(index);
  return **std::ranges::find_if(
      listed_, [index](const Node* node) { return node->moves && node->index == index; });
}

Node* NodeTable::named(const std::string& name) const {
  const auto found = std::ranges::find(listed_, name, &Node::name);
  return found == listed_.end() ? nullptr : *found;
}

Node* NodeTable::selected(const faults::Selector& selector) const {
  if (selector.by != faults::Selector::By::role) return named(selector.value);
  const auto found = std::ranges::find(listed_, selector.value, &Node::role);
  return found == listed_.end() ? nullptr : *found;
}

}  // namespace drydock::scenarios
