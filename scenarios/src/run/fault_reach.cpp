#include "scenarios/src/run/fault_reach.hpp"

#include <algorithm>

namespace drydock::scenarios {
namespace {

// Returns true if the fault hit only name servers, and every client knows its broker's address.
bool hit_unused_name_server(const Cluster& cluster, const reports::FaultFact& fault) {
  const Drill& drill = cluster.drill;
  const auto asks = [](const auto& client) { return client.broker.empty(); };
  const auto is_hit = [&fault](const auto& each) {
    return fault.hits(each.name) || fault.hits(each.host);
  };
  return std::ranges::any_of(drill.name_servers, is_hit) &&
         std::ranges::none_of(drill.brokers, is_hit) &&
         std::ranges::none_of(drill.producers, is_hit) &&
         std::ranges::none_of(drill.consumers, is_hit) &&
         std::ranges::none_of(drill.producers, asks) && std::ranges::none_of(drill.consumers, asks);
}

void count_sends_around(const reports::History& history, std::int64_t began_ns,
                        reports::FaultReach& reach) {
  for (const reports::SendTimes& send : history.times_since(began_ns))
    reach.sends += send.ended_ns(INT64_MAX) >= began_ns ? 1 : 0;
  // Sends are in the order of their start, so the last SEND_OK is found from the end.
  std::size_t next = history.sends.partition_point(
      [began_ns](const reports::SendRecord& send) { return send.invoked_ns <= began_ns; });
  for (reports::SendTimes buffer; next > 0 && !reach.since_ack_ns; --next) {
    const reports::SendTimes& send = history.sends.get(next - 1, buffer);
    if (send.outcome == reports::SendOutcome::acked && send.completed_ns <= began_ns)
      reach.since_ack_ns = began_ns - send.completed_ns;
  }
}

}  // namespace

void take_fault_reach(const Cluster& cluster, const faults::Plan& plan,
                      std::vector<reports::FaultFact>& facts) {
  const std::vector<faults::FaultStatus>& statuses = cluster.faults.statuses();
  for (std::size_t i = 0; i < std::min(facts.size(), statuses.size()); ++i) {
    reports::FaultReach reach{.fired = statuses[i].state != faults::FaultStatus::State::armed,
                              .met = statuses[i].met,
                              .noun = statuses[i].noun};
    if (const std::optional<Duration> lasts = plan.faults[i].lasts)
      reach.planned_ns = lasts->count_ns();
    if (facts[i].began_ns >= 0) {
      count_sends_around(cluster.recorder.history(), facts[i].began_ns, reach);
      reach.deliveries = cluster.recorder.latest_delivery_ns() >= facts[i].began_ns;
      if (reach.noun.empty() && hit_unused_name_server(cluster, facts[i]))
        reach.noun = "client that asks a name server";
    }
    facts[i].reach = std::move(reach);
  }
}

}  // namespace drydock::scenarios
