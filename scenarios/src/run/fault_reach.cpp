#include "scenarios/src/run/fault_reach.hpp"
#include "scenarios/src/run/link_users.hpp"
#include "scenarios/src/run/proxy_reach.hpp"

#include <algorithm>
#include <charconv>
#include <string_view>

namespace drydock::scenarios {
namespace {

// Recovery reads a little beyond the end of a log.
constexpr std::int64_t kReadBeyondEndBytes = 4096;

bool has_started(const reports::History& history, const ConsumerSpec& consumer) {
  return std::ranges::count(history.consumers, consumer.name, &reports::ConsumerRecord::name) > 0;
}

// The other members of its group hide such a consumer in the accounts.
void doubt_absent_members(const Cluster& cluster, reports::RunResult& run) {
  for (const ConsumerSpec& consumer : cluster.drill.consumers) {
    if (!consumer.rebalances || consumer.after == Duration() ||
        has_started(cluster.recorder.history(), consumer))
      continue;
    run.doubts.push_back({.kind = reports::DoubtKind::unreached,
                          .text = "the load ended before the consumer " + consumer.name + " began",
                          .remedy = "Lower its 'after', or lengthen phases/hold.",
                          .decisive = false});
  }
}

// Returns true for a name server that no client asks, and a broker whose group got no send.
bool is_idle(const Drill& drill, const Node& node, const reports::RunResult& run) {
  if (drill.has_programs()) return false;
  const auto asks = [](const auto& client) { return client.broker.empty(); };
  if (node.kind == NodeKind::name_server)
    return std::ranges::none_of(drill.producers, asks) &&
           std::ranges::none_of(drill.consumers, asks);
  if (node.kind != NodeKind::broker || run.groups.size() < 2 || drill.store) return false;
  return run.groups.at(static_cast<std::size_t>(node.group)).is_unused();
}

// Returns true for a producer that had sent all its `messages` when the fault began. A
// transactional one still answers the broker's checks.
bool had_finished(const Cluster& cluster, const Node& node, const reports::FaultFact& fault) {
  const reports::History& history = cluster.recorder.history();
  const auto producer =
      std::ranges::find(history.producers, node.name, &reports::ProducerRecord::name);
  if (node.kind != NodeKind::producer || producer == history.producers.end() ||
      !producer->has_finished() || (producer->transactional && fault.kind != "load.burst"))
    return false;
  for (const reports::SendTimes& send : history.times_since(0)) {
    if (history.producers[send.producer].name == node.name &&
        send.ended_ns(INT64_MAX) >= fault.began_ns)
      return false;
  }
  return true;
}

bool is_in_use(const Cluster& cluster, const Node& node, const reports::FaultFact& fault,
               const reports::RunResult& run) {
  if (node.kind == NodeKind::proxy)
    return cluster.drill.has_programs() || needs_proxies(cluster, node, fault, run.faults);
  return !is_idle(cluster.drill, node, run) && !had_finished(cluster, node, fault);
}

// Where brokers can move, an empty host is a spare one.
bool brokers_can_move(const Drill& drill) {
  return drill.platform != nullptr || !drill.shared_disks.empty();
}

// Returns true if the targets of `side` run only proxies that the load did not use during the
// fault. Proxies stay on their hosts, so this is known even if brokers can move.
bool has_only_idle_proxies(const Cluster& cluster, const reports::FaultFact& side,
                           const reports::FaultFact& fault, const reports::RunResult& run) {
  bool has_hit = false;
  for (const Node* const node : cluster.nodes.all()) {
    if (!side.hits(node->name) && !side.hits(node->host.name())) continue;
    if (node->kind != NodeKind::proxy || is_in_use(cluster, *node, fault, run)) return false;
    has_hit = true;
  }
  return has_hit;
}

// Returns true if the fault hit only idle processes, or hosts that run nothing else.
bool hit_nothing_in_use(const Cluster& cluster, const reports::FaultFact& fault,
                        const reports::RunResult& run) {
  if (brokers_can_move(cluster.drill)) return has_only_idle_proxies(cluster, fault, fault, run);
  bool has_hit = std::ranges::any_of(
      cluster.drill.hosts, [&fault](const HostSpec& host) { return fault.hits(host.name); });
  for (const Node* const node : cluster.nodes.all()) {
    if (!fault.hits(node->name) && !fault.hits(node->host.name())) continue;
    if (is_in_use(cluster, *node, fault, run)) return false;
    has_hit = true;
  }
  return has_hit;
}

// Returns true for a fault of links that no two working processes use. An idle process still sends
// heartbeats, so the count of segments does not tell. The target has the form "a, b from c".
bool hit_unused_links(const Cluster& cluster, const faults::Plan& plan, std::size_t index,
                      const reports::RunResult& run) {
  constexpr std::string_view kBetween = " from ";
  const reports::FaultFact& fault = run.faults[index];
  const faults::Separation& separation = plan.faults[index].separation;
  const std::size_t at = fault.target.find(kBetween);
  if (at == std::string::npos) return false;
  const reports::FaultFact here{.target = fault.target.substr(0, at)};
  const reports::FaultFact there{.target = fault.target.substr(at + kBetween.size())};
  if (brokers_can_move(cluster.drill)) {
    return has_only_idle_proxies(cluster, here, fault, run) ||
           has_only_idle_proxies(cluster, there, fault, run);
  }
  std::vector<const Node*> near;
  std::vector<const Node*> far;
  for (const Node* const node : cluster.nodes.all()) {
    if (!is_in_use(cluster, *node, fault, run)) continue;
    if (here.hits(node->host.name())) {
      near.push_back(node);
    } else if (!separation.from || there.hits(node->host.name())) {
      far.push_back(node);
    }
  }
  return std::ranges::none_of(near, [&](const Node* one) {
    return std::ranges::any_of(far, [&](const Node* other) {
      return may_talk(cluster, plan, separation.traffic, *one, *other);
    });
  });
}

// Returns true if the fault changed bytes of a CommitLog that its broker had not written yet.
bool damaged_beyond_log(const Cluster& cluster, const faults::Fault& fault,
                        const reports::FaultFact& fact) {
  constexpr std::string_view kDirectory = "/commitlog/";
  const std::string& file = fault.file;
  const std::size_t at = file.rfind(kDirectory);
  std::int64_t offset = 0;  // The file's name.
  if (fault.kind != faults::FaultKind::fs_corrupt ||
      fault.parameters.damage.how == faults::Damage::truncate || at == std::string::npos ||
      std::from_chars(&file[at + kDirectory.size()], file.data() + file.size(), offset).ec !=
          std::errc())
    return false;
  const auto brokers = cluster.nodes.brokers();
  const auto is_hit = [&fact](const Node* broker) { return fact.hits(broker->host.name()); };
  return std::ranges::any_of(brokers, is_hit) &&
         std::ranges::all_of(brokers, [&](const Node* broker) {
           const std::int64_t end =
               cluster.events.store_facts(broker->index, fact.began_ns).appended_to;
           return !is_hit(broker) || (end >= 0 && fault.parameters.damage.offset_bytes >
                                                      end + kReadBeyondEndBytes - offset);
         });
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

void take_fault_reach(const Cluster& cluster, const faults::Plan& plan, reports::RunResult& run) {
  doubt_absent_members(cluster, run);
  std::vector<reports::FaultFact>& facts = run.faults;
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
      // Only a fault of a disk has a file system. An idle broker still writes to its disk.
      if (hit_unused_links(cluster, plan, i, run) ||
          ((reach.noun.empty() || !facts[i].file_system.empty()) &&
           hit_nothing_in_use(cluster, facts[i], run))) {
        reach.noun = "process that the load uses";
        reach.met = 0;
      } else if (damaged_beyond_log(cluster, plan.faults[i], facts[i])) {
        reach.noun = "written part of the log";
      }
    }
    facts[i].reach = std::move(reach);
  }
}

}  // namespace drydock::scenarios
