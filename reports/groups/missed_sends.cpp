#include "reports/groups/missed_sends.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "reports/rto/rto.hpp"

namespace drydock::reports {
namespace {

// Sends of one producer in a row that the group did not acknowledge.
struct Series {
  std::int64_t sends = 0;
  std::int64_t before_fault = 0;
  std::int64_t began_ns = -1;  // When the first one after the fault was invoked.
};

// One producer's sends. An acknowledgement of the group lies between any two series.
struct ProducerSends {
  std::vector<Series> series = {Series()};
  std::vector<std::int64_t> suspect_ns;
  bool acked_before_fault = false;
  std::set<QueueKey> queues;  // Those of all groups that have acknowledged one of the sends.
};

ProducerSends sends_of_producer(const History& history, std::uint32_t producer, std::int32_t group,
                                std::int64_t first_fault_ns) {
  const bool hidden = history.producers[producer].hides_attempts;
  const auto is_located = [](const AttemptRecord& attempt) { return attempt.broker >= 0; };
  ProducerSends found;
  for (const SendRecord& send : history.sends) {
    const AttemptRecord* const acked = History::acked_attempt(send);
    const bool unlocated = acked != nullptr && acked->broker < 0;
    if (send.producer != producer || send.completed_ns < 0 || unlocated) continue;
    // The attempts of such a send say which group has failed it.
    if (!hidden && acked == nullptr && std::ranges::any_of(send.attempts, is_located)) continue;
    if (acked != nullptr) found.queues.insert({history.group_of(*acked), acked->queue_id});
    if (acked != nullptr && history.group_of(*acked) == group) {
      found.acked_before_fault |= send.invoked_ns <= first_fault_ns;
      found.series.emplace_back();
      continue;
    }
    Series& series = found.series.back();
    ++series.sends;
    if (send.invoked_ns <= first_fault_ns) {
      ++series.before_fault;
      continue;
    }
    if (series.began_ns < 0) series.began_ns = send.invoked_ns;
    if (hidden ? !acked_in_time(history, send) : acked == nullptr)
      found.suspect_ns.push_back(send.invoked_ns);
  }
  return found;
}

// A producer with keys may use the group only while another one is missing from its route.
bool keys_go_elsewhere(const ProducerRecord& producer, const ProducerSends& sends) {
  return producer.sharding_keys > 0 && !sends.acked_before_fault &&
         std::cmp_greater_equal(sends.series.front().before_fault, producer.sharding_keys);
}

// Returns true if the group had the topic when the producer should first have used it. A remoting
// client's topic may be created there only by a later send, or the client may address another
// group.
bool was_in_reach(const History& history, std::uint32_t producer, std::int32_t group,
                  const ProducerSends& sends) {
  const ProducerRecord& record = history.producers[producer];
  if (record.hides_attempts)
    return record.groups.empty() || std::ranges::contains(record.groups, group);
  const Series& first = sends.series.front();
  if (first.began_ns < 0 || first.before_fault > std::ssize(sends.queues)) return false;
  if (!record.groups.empty()) return std::ranges::contains(record.groups, group);
  for (const SendRecord& send : history.sends) {
    if (send.invoked_ns >= first.began_ns) break;
    if (send.outcome == SendOutcome::acked && history.group_of(send) == group &&
        history.producers[send.producer].topic == record.topic)
      return true;
  }
  return false;
}

}  // namespace

MissedSends missed_sends(const History& history, std::uint32_t producer, std::int32_t group,
                         std::int64_t first_fault_ns) {
  const ProducerRecord& record = history.producers[producer];
  if (record.one_way) return {};
  const ProducerSends sends = sends_of_producer(history, producer, group, first_fault_ns);
  if (keys_go_elsewhere(record, sends)) return {};
  MissedSends missed{.series_ns = {}, .suspect_ns = sends.suspect_ns};
  std::int64_t usual = std::ssize(sends.queues);
  for (const Series& series : sends.series) usual = std::max(usual, 2 * series.before_fault);
  const bool in_reach = was_in_reach(history, producer, group, sends);
  for (const Series& series : sends.series) {
    const bool had_topic = in_reach || &series != &sends.series.front();
    if (had_topic && series.sends > usual) missed.series_ns.push_back(series.began_ns);
  }
  missed.is_open = sends.series.back().sends > usual;
  if (sends.series.size() > 1) return missed;
  const bool skipped = record.sharding_keys == 0 && !missed.series_ns.empty();
  // A producer that nobody has served may have needed any group.
  const bool has_topic = in_reach || (record.groups.empty() && sends.queues.empty());
  return {.series_ns = {},
          .suspect_ns = {},
          .unexplained = has_topic && (skipped || !missed.suspect_ns.empty())};
}

bool leaves_out_a_group(const History& history, std::int32_t groups, std::int64_t first_fault_ns,
                        std::int64_t since_ns) {
  std::set<std::uint32_t> sending;
  for (const SendTimes& send : history.times_since(since_ns)) {
    if (send.invoked_ns >= since_ns) sending.insert(send.producer);
  }
  for (const std::uint32_t producer : sending) {
    for (std::int32_t group = 0; group < groups; ++group) {
      if (missed_sends(history, producer, group, first_fault_ns).is_open) return true;
    }
  }
  return false;
}

}  // namespace drydock::reports
