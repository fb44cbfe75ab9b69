#include "scenarios/src/cluster/selectors.hpp"

#include <algorithm>

#include "scenarios/src/cluster/cluster.hpp"

namespace drydock::scenarios {
namespace {

bool is_role_of_programs(const Drill& drill, const faults::Selector& selector) {
  return selector.by == faults::Selector::By::role &&
         !drill.application.with_role_line(selector.value).empty();
}

const Node* selected(const Cluster& cluster, const faults::Selector& selector) {
  if (is_role_of_programs(cluster.drill, selector))
    return cluster.commands.with_role(selector.value);
  const Node* const chosen = cluster.deployment->selected(selector);
  return chosen != nullptr ? chosen : cluster.nodes.selected(selector);
}

}  // namespace

std::string Selectors::process_meant(const faults::Selector& selector) {
  const Node* const node = selected(cluster_, selector);
  return node == nullptr ? "" : node->name;
}

// If a host and a client have the same name, the host is meant, as in `host_named`.
std::string Selectors::host_meant(const faults::Selector& selector) {
  const Node* const node = selected(cluster_, selector);
  const bool is_server =
      node != nullptr && node->kind != NodeKind::producer && node->kind != NodeKind::consumer;
  const bool is_host =
      selector.by == faults::Selector::By::name &&
      std::ranges::count(cluster_.drill.hosts, selector.value, &HostSpec::name) > 0;
  if (is_host && !is_server) return selector.value;
  return node == nullptr ? "" : node->host.name();
}

bool Selectors::may_be_vacant(const faults::Selector& selector) {
  return is_role_of_programs(cluster_.drill, selector);
}

std::vector<std::string> Selectors::hosts_labelled(const std::string& label) {
  return hosts_at_start(cluster_.drill, {faults::Selector::By::label, label});
}

std::vector<std::string> Selectors::neighbours(const std::string& host) {
  return neighbours_of(cluster_.drill, host);
}

std::vector<std::string> Selectors::processes_on(const std::string& host) {
  std::vector<std::string> names;
  for (const NodeKind kind :
       {NodeKind::broker, NodeKind::name_server, NodeKind::producer, NodeKind::consumer,
        NodeKind::companion, NodeKind::command, NodeKind::proxy}) {
    for (const Node* const node : cluster_.nodes.of(kind)) {
      if (node->host.name() == host) names.push_back(node->name);
    }
  }
  return names;
}

std::string Selectors::preferred_target(const faults::Fault& fault) {
  return cluster_.deployment->preferred_target(fault);
}

std::vector<std::string> Selectors::volumes(const std::string& host,
                                            const faults::Selector& selector) {
  return cluster_.deployment->volumes(host, selector);
}

std::vector<std::uint16_t> Selectors::ports_of(faults::Traffic traffic) {
  std::vector<std::uint16_t> ports;
  for (const Node* const broker : cluster_.nodes.brokers()) {
    if (traffic == faults::Traffic::clients) ports.push_back(broker->endpoint().port);
    if (traffic == faults::Traffic::replication) ports.push_back(broker->ha_endpoint().port);
  }
  if (traffic == faults::Traffic::clients && cluster_.drill.proxies)
    ports.insert(ports.end(), {kProxyGrpcPort, kProxyRemotingPort});
  for (const Endpoint name_server : cluster_.name_servers) {
    if (traffic == faults::Traffic::name_service) ports.push_back(name_server.port);
  }
  return ports;
}

std::int64_t Selectors::level_of(faults::Gauge gauge) {
  if (gauge == faults::Gauge::unanswered_sends) return cluster_.recorder.unanswered_sends();
  const EventLog& events = cluster_.events;
  std::int64_t level = 0;
  for (const Node* const master : cluster_.nodes.brokers()) {
    if (!master->is_master() || !cluster_.serving(*master)) continue;
    const std::int64_t end = events.end_of_log(master->index);
    if (gauge == faults::Gauge::unflushed) {
      level = std::max(level, end - events.flushed_to(master->index));
      continue;
    }
    for (const Node* const slave : cluster_.nodes.brokers()) {
      if (slave->group != master->group || !slave->is_slave() || slave->host.destroyed()) continue;
      level = std::max(level, end - events.end_of_log(slave->index));
    }
  }
  return level;
}

faults::ProcessHandle* Selectors::process(const std::string& name) {
  const Node* const node = cluster_.nodes.named(name);
  return node != nullptr && node->alive() ? node->process : nullptr;
}

void Selectors::terminate(const std::string& name) { cluster_.nodes.named(name)->terminate(); }

// A fault of a program waits for that program's own messages.
void Selectors::aim(const faults::ProgramPoint& point, const std::string& target,
                    std::uint64_t times, Wakeup& wakeup) {
  const bool is_own = point.kind != faults::ProgramPoint::Kind::fact &&
                      cluster_.drill.application.program(target) != nullptr;
  cluster_.wire.aims.add(point, is_own ? target : "", times, wakeup);
}

void Selectors::restart(const std::string& name) {
  if (Node* const node = cluster_.nodes.named(name)) cluster_.supervisor.restart(*node);
}

std::optional<faults::Undo> Selectors::apply(const faults::Hit& hit) {
  std::optional<faults::Undo> undo = cluster_.upgrades.apply(hit);
  if (!undo) undo = cluster_.commands.apply(hit);
  if (!undo) undo = cluster_.deployment->apply(hit);
  return undo ? undo : cluster_.actions.apply(hit);
}

}  // namespace drydock::scenarios
