#include "scenarios/src/run/fault_reach.hpp"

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

// Returns true if a client needed the proxies while the fault lasted.
bool needs_proxies(const Cluster& cluster, const reports::FaultFact& fault) {
  const reports::History& history = cluster.recorder.history();
  const std::int64_t end_ns = fault.ended_ns < 0 ? INT64_MAX : fault.ended_ns;
  bool began_in_time = false;
  bool went_on = false;
  for (const reports::SendTimes& send : history.times_since(0)) {
    const auto spec = std::ranges::find(cluster.drill.producers,
                                        history.producers[send.producer].name, &ProducerSpec::name);
    if (spec == cluster.drill.producers.end() || !spec->through_proxy) continue;
    began_in_time = began_in_time || send.invoked_ns <= end_ns;
    went_on = went_on || send.ended_ns(INT64_MAX) >= fault.began_ns;
  }
  const std::int64_t load_ns = history.sends.empty() ? 0 : history.sends[0].invoked_ns;
  return (began_in_time && went_on) ||
         std::ranges::any_of(cluster.drill.consumers, [&](const ConsumerSpec& consumer) {
           return consumer.through_proxy && has_started(history, consumer) &&
                  load_ns + consumer.after.count_ns() <= end_ns;
         });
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
  const reports::GroupReport& group = run.groups.at(static_cast<std::size_t>(node.group));
  return group.acked == 0 && group.failed_attempts == 0;
}

// Returns true if the fault hit only idle processes, or hosts that run nothing else. Where brokers
// can move, an empty host is a spare one.
bool hit_nothing_in_use(const Cluster& cluster, const reports::FaultFact& fault,
                        const reports::RunResult& run) {
  const Drill& drill = cluster.drill;
  if (drill.platform != nullptr || !drill.shared_disks.empty()) return false;
  bool has_hit = std::ranges::any_of(
      drill.hosts, [&fault](const HostSpec& host) { return fault.hits(host.name); });
  for (const Node* const node : cluster.nodes.all()) {
    if (!fault.hits(node->name) && !fault.hits(node->host.name())) continue;
    if (node->kind == NodeKind::proxy ? drill.has_programs() || needs_proxies(cluster, fault)
                                      : !is_idle(drill, *node, run))
      return false;
    has_hit = true;
  }
  return has_hit;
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
      if ((reach.noun.empty() || !facts[i].file_system.empty()) &&
          hit_nothing_in_use(cluster, facts[i], run)) {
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
