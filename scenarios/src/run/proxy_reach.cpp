#include "scenarios/src/run/proxy_reach.hpp"

#include <algorithm>
#include <optional>

#include "reports/diagnosis/blame.hpp"

namespace drydock::scenarios {
namespace {

constexpr std::int64_t kSecondNs = 1'000'000'000;

// A proxy that has ended serves again only when its next incarnation has started.
std::int64_t end_of_effect(const Cluster& cluster, const Node& proxy,
                           const reports::FaultFact& fault) {
  if (fault.kind == "net.reset") return fault.began_ns;
  if (reports::stops_a_process(&fault) && !fault.kind.ends_with(".pause")) {
    for (const ProcessId process : proxy.process_ids) {
      const std::optional<std::int64_t> serving_ns = cluster.events.serving_since(process);
      if (serving_ns && *serving_ns > fault.began_ns) return *serving_ns;
    }
    return INT64_MAX;
  }
  return fault.ended_ns < 0 ? INT64_MAX : fault.ended_ns;
}

// Returns true if a fault kept the client dead or paused for all of that time.
bool was_stopped(const Node& client, std::int64_t from_ns, std::int64_t until_ns,
                 const std::vector<reports::FaultFact>& faults) {
  return std::ranges::any_of(faults, [&](const reports::FaultFact& fault) {
    return reports::stops_a_process(&fault) &&
           (fault.hits(client.name) || fault.hits(client.host.name())) && fault.began_ns >= 0 &&
           fault.began_ns <= from_ns &&
           (fault.ended_ns >= until_ns || fault.kind == "host.destroy");
  });
}

// A short fault can fall between two sends, so the next send counts too.
bool sent_between(const reports::History& history, const ProducerSpec& producer,
                  std::int64_t from_ns, std::int64_t until_ns) {
  const std::int64_t gap_ns = kSecondNs / std::max<std::int64_t>(producer.rate_per_second, 1);
  for (const reports::SendTimes& send : history.times_since(0)) {
    if (send.invoked_ns - gap_ns > until_ns) break;
    if (history.producers[send.producer].name == producer.name &&
        send.ended_ns(INT64_MAX) >= from_ns)
      return true;
  }
  return false;
}

}  // namespace

bool needs_proxies(const Cluster& cluster, const Node& proxy, const reports::FaultFact& fault,
                   const std::vector<reports::FaultFact>& faults) {
  const reports::History& history = cluster.recorder.history();
  const std::int64_t end_ns = end_of_effect(cluster, proxy, fault);
  // A client can keep to one of several proxies.
  if (cluster.drill.proxies && cluster.drill.proxies->members.size() > 1 &&
      !cluster.world.proxy_had_request(proxy.name, end_ns))
    return false;
  const auto can_ask = [&](const auto& client) {
    const Node* const node = cluster.nodes.named(client.name);
    return client.through_proxy && node != nullptr &&
           !was_stopped(*node, fault.began_ns, end_ns, faults);
  };
  const auto sends = [&](const ProducerSpec& producer) {
    return can_ask(producer) && sent_between(history, producer, fault.began_ns, end_ns);
  };
  const std::int64_t load_ns = history.sends.empty() ? 0 : history.sends[0].invoked_ns;
  const auto reads = [&](const ConsumerSpec& consumer) {
    return can_ask(consumer) && load_ns + consumer.after.count_ns() <= end_ns &&
           std::ranges::count(history.consumers, consumer.name, &reports::ConsumerRecord::name) > 0;
  };
  return std::ranges::any_of(cluster.drill.producers, sends) ||
         std::ranges::any_of(cluster.drill.consumers, reads);
}

}  // namespace drydock::scenarios
