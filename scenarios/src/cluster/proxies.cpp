#include "scenarios/src/cluster/proxies.hpp"

#include <algorithm>

#include "scenarios/src/cluster/cluster.hpp"
#include "scenarios/src/drill/ha_rules.hpp"

namespace drydock::scenarios {
namespace {

// The model has no proxy. This program only gives the faults a process to hit.
Task<void> stand_in_for_proxy(Context& context, const Node& node) {
  context.observer.event(EventName::serving_started, node.process->id().value(), 0);
  [[maybe_unused]] const Result<void> stopped = co_await context.terminate.wait();
}

}  // namespace

void add_proxies(Cluster& cluster) {
  for (const ProxiesSpec::Member& spec : cluster.drill.separate_proxies()) {
    Node& node =
        cluster.nodes.add(NodeKind::proxy, spec.name, "proxy", cluster.world.host(spec.host));
    node.program = [&cluster, &node]() -> ProgramSpec {
      return {.program = [&node](Context& context) { return stand_in_for_proxy(context, node); },
              .tap = [&cluster](Observer& next) -> Observer& {
                return cluster.events.tap(next, EventLog::kNoBroker);
              },
              .proxy = proxy_program(cluster)};
    };
    node.held = true;
    node.has_crashed = true;  // The supervisor then repeats a start that has found no master.
    node.draw_start_from(cluster.drill.timing.broker_start, cluster.seed);
  }
}

ProxyProgram proxy_program(const Cluster& cluster) {
  return {cluster.name_servers, cluster.cell.brokers.front().broker_cluster_name};
}

std::vector<std::uint32_t> proxy_addresses(const Cluster& cluster) {
  const Drill& drill = cluster.drill;
  std::vector<std::uint32_t> addresses;
  for (const ProxiesSpec::Member& proxy : drill.separate_proxies())
    addresses.push_back(cluster.world.host(proxy.host).address());
  if (!drill.proxies || !drill.proxies->local) return addresses;
  for (const BrokerSpec& broker : drill.brokers) {
    for (const HostSpec& host : drill.hosts) {
      if (drill.ha->runs_on(broker, host.name))
        addresses.push_back(cluster.world.host(host.name).address());
    }
  }
  return addresses;
}

bool start_proxies(Cluster& cluster) {
  const std::span<Node* const> proxies = cluster.nodes.of(NodeKind::proxy);
  for (std::int32_t group = 0; !proxies.empty() && group < std::ssize(cluster.drill.groups);
       ++group) {
    if (cluster.writable(group).empty()) return false;
  }
  for (Node* const proxy : proxies) {
    if (std::exchange(proxy->held, false)) cluster.supervisor.start(*proxy);
  }
  return std::ranges::all_of(proxies, [&cluster](const Node* proxy) {
    return proxy->alive() && cluster.events.serving_since(proxy->process->id());
  });
}

}  // namespace drydock::scenarios
