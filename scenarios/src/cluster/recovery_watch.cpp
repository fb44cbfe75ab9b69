#include "scenarios/src/cluster/recovery_watch.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace drydock::scenarios {
namespace {

// Longer delays and check intervals are left to the checkers at the end of the run.
constexpr Duration kAwaitedDelayMax = Duration::s(60);
// A service that has worked less often than this may be idle by chance.
constexpr std::int64_t kRegularUses = 10;

bool arrives_soon(const Cell& cell, const reports::ProducerRecord& producer) {
  return std::ranges::all_of(cell.brokers, [&producer](const BrokerConfiguration& broker) {
    const DelayLevels& levels = broker.store.delay_levels;
    return Duration::ms(producer.delay_level > 0
                            ? levels.delay_ms(levels.effective(producer.delay_level))
                            : producer.delay_ms) <= kAwaitedDelayMax;
  });
}

bool has_endless_load(const Drill& drill) {
  return std::ranges::none_of(drill.producers,
                              [](const ProducerSpec& each) { return each.messages.has_value(); }) &&
         std::ranges::none_of(drill.consumers, [](const ConsumerSpec& each) {
           return each.fails && each.fails->lasts;
         });
}

// The next functions return what has not worked since `since_ns`, or an empty string.
std::string why_producers_wait(const Cluster& cluster, std::int64_t since_ns) {
  const reports::History& history = cluster.recorder.history();
  std::map<std::uint32_t, bool> served;  // It has the producers that are still sending.
  for (std::uint32_t i = 0; i < history.producers.size(); ++i) {
    if (!std::ranges::find(cluster.drill.producers, history.producers[i].name, &ProducerSpec::name)
             ->messages)
      served[i] = false;
  }
  // The latest result counts, because sends can fail only later, when a cached route expires.
  for (const reports::SendTimes& send : history.times_since(since_ns)) {
    const std::int64_t ended_ns = send.ended_ns(INT64_MAX);
    if (ended_ns <= since_ns) continue;
    bool& acked = served[send.producer];
    if (send.invoked_ns > since_ns && ended_ns != INT64_MAX)
      acked = send.outcome == reports::SendOutcome::acked;
  }
  for (const auto& [producer, acked] : served) {
    if (!acked)
      return fmt::format("the producer {} gets no SEND_OK", history.producers[producer].name);
  }
  return served.empty() || cluster.recorder.latest_acked_in_every_group_ns() > since_ns
             ? ""
             : "a broker group takes no writes";
}

std::string why_consumers_wait(const Cluster& cluster, std::int64_t since_ns) {
  const reports::History& history = cluster.recorder.history();
  // The key is a consumer, a producer and a broker group.
  std::map<std::tuple<std::uint32_t, std::uint32_t, std::int32_t>, bool> served;
  const std::size_t first = history.sends.partition_point(
      [since_ns](const reports::SendRecord& send) { return send.invoked_ns <= since_ns; });
  for (const reports::SendRecord& send : history.sends.from(first)) {
    const reports::ProducerRecord& producer = history.producers[send.producer];
    if (send.outcome != reports::SendOutcome::acked || send.rolled_back ||
        !arrives_soon(cluster.cell, producer))
      continue;
    const std::int32_t group = history.group_of(send);
    for (const std::uint32_t consumer : history.readers_of(producer.topic)) {
      if (history.consumers[consumer].reaches({group, 0}) && history.wants(consumer, send))
        served[{consumer, send.producer, group}] |=
            cluster.recorder.deliveries().received(consumer, send.key);
    }
  }
  for (const auto& [reader, received] : served) {
    if (!received)
      return fmt::format("the consumer {} gets no new messages",
                         history.consumers[std::get<0>(reader)].name);
  }
  return "";
}

std::string why_brokers_wait(const Cluster& cluster, const Node& upgraded, std::int64_t since_ns) {
  const Duration waited = Duration::ns(cluster.world.timeline().now_ns() - since_ns);
  for (const Node* const broker : cluster.nodes.brokers()) {
    if (broker->host.destroyed()) continue;
    if (!cluster.serving(*broker)) return broker->name + " is not serving";
    // BrokerController keeps the period within these limits.
    const Duration period =
        std::clamp(broker->conf().register_name_server_period, Duration::s(10), Duration::s(60));
    if (upgraded.kind == NodeKind::name_server && waited < period)
      return "the brokers have not had the time to register again";
  }
  if (!cluster.deployment->settled()) return cluster.deployment->why_unsettled();
  return cluster.brokers_serving() ? "" : "a broker has not registered with a name server";
}

}  // namespace

std::string RecoveryWatch::why_slaves_wait(const Cluster& cluster) {
  for (const Node* const slave : cluster.serving_slaves()) {
    const std::vector<Node*> masters = cluster.writable(slave->group);
    if (masters.empty()) return slave->name + " has no master";
    log_ends_.try_emplace(slave->group, cluster.events.end_of_log(masters.front()->index));
    if (cluster.events.end_of_log(slave->index) < log_ends_[slave->group])
      return fmt::format("{} does not replicate from {}", slave->name, masters.front()->name);
  }
  return "";
}

// Without this, a rollback would hide that the new release has left these messages waiting.
std::string RecoveryWatch::why_services_wait(const Cluster& cluster) {
  const reports::DeferredChecker& deferred = cluster.recorder.deferred();
  const bool checks_soon = std::ranges::all_of(cluster.cell.brokers, [](const auto& broker) {
    return broker.transaction_check_interval <= kAwaitedDelayMax;
  });
  std::string why;
  for (const auto& [text, count] :
       {std::pair("no open transaction is checked", checks_soon ? deferred.checks() : 0),
        std::pair("no failed message is retried", deferred.redeliveries()),
        std::pair("no popped message comes back", deferred.pops().returned())}) {
    if (counts_.try_emplace(text, count).first->second == count && count >= kRegularUses)
      why = text;
  }
  return has_endless_load(cluster.drill) ? why : "";
}

std::string RecoveryWatch::obstacle(const Cluster& cluster, const Node& node,
                                    std::int64_t since_ns) {
  std::string why = why_brokers_wait(cluster, node, since_ns);
  if (why.empty()) why = why_producers_wait(cluster, since_ns);
  if (!why.empty()) return why;
  const std::string service = node.kind == NodeKind::broker ? why_services_wait(cluster) : "";
  why = why_slaves_wait(cluster);
  if (why.empty()) why = why_consumers_wait(cluster, since_ns);
  return why.empty() ? service : why;
}

}  // namespace drydock::scenarios
