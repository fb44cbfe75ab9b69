#include "reports/rto/recovery.hpp"

#include <algorithm>
#include <limits>
#include <map>
#include <set>

#include "reports/delivery/owed.hpp"

namespace drydock::reports {
namespace {

constexpr std::int64_t kRecoverySecondNs = 1'000'000'000;
// In this file, a time that never came is later than all others.
constexpr std::int64_t kNotRecovered = std::numeric_limits<std::int64_t>::max();

struct FaultTimes {
  std::int64_t first_ns = kNotRecovered;
  std::int64_t last_ns = -1;
};

// The times at which a group had recovered. They are -1 if its master did not change.
struct LayerTimes {
  std::int64_t commit_log_ns = -1;
  std::int64_t consume_queue_ns = -1;
  std::int64_t serving_ns = -1;
  std::int64_t routes_ns = -1;
};

struct NewMaster {
  std::size_t broker = 0;
  MasterBegin begin;
};

// Sends are grouped by the second in which they ended, counted from the first fault. A send that
// was cut off by the death of its producer or by the end of the run has no result.
std::int64_t error_peak_percent(const History& history, std::int64_t first_fault_ns) {
  std::map<std::int64_t, std::pair<std::int64_t, std::int64_t>> failed_and_all;
  for (const SendTimes& send : history.times_since(first_fault_ns)) {
    if (send.completed_ns < first_fault_ns) continue;
    auto& [failed, all] = failed_and_all[(send.completed_ns - first_fault_ns) / kRecoverySecondNs];
    failed += send.outcome == SendOutcome::acked ? 0 : 1;
    ++all;
  }
  std::int64_t peak = 0;
  for (const auto& [second, counts] : failed_and_all) {
    peak = std::max(peak, (counts.first * 100 + counts.second - 1) / counts.second);
  }
  return peak;
}

// Returns the first send that the broker acknowledged and that ended after `after_ns`, or none.
std::optional<SendRecord> first_acked_by(const History& history, std::size_t broker,
                                         std::int64_t after_ns) {
  // An attempt's delay is on the client's clock, so all sends must be read.
  const auto found = std::ranges::find_if(history.sends, [&](const SendRecord& send) {
    const AttemptRecord* const acked = History::acked_attempt(send);
    return acked != nullptr && acked->broker == static_cast<std::int32_t>(broker) &&
           send.invoked_ns + acked->delay_ns >= after_ns;
  });
  return found == history.sends.end() ? std::nullopt : std::optional(*found);
}

// Returns the first master after the fault that acknowledged a send before the next one began.
// If none did, it returns the last one.
std::optional<NewMaster> new_master_of(const History& history, const RunResult& run,
                                       std::int32_t group, std::int64_t fault_ns) {
  std::vector<NewMaster> masters;
  for (std::size_t broker = 0; broker < history.brokers.size(); ++broker) {
    if (history.brokers[broker].group != group) continue;
    for (const MasterBegin& begin : run.replicas.at(broker).master_begins) {
      if (begin.at_ns > fault_ns) masters.push_back({broker, begin});
    }
  }
  if (masters.empty()) return std::nullopt;
  std::ranges::stable_sort(masters, {}, [](const NewMaster& each) { return each.begin.at_ns; });
  for (std::size_t i = 0; i + 1 < masters.size(); ++i) {
    const std::optional<SendRecord> send =
        first_acked_by(history, masters[i].broker, masters[i].begin.at_ns);
    if (send && send->completed_ns <= masters[i + 1].begin.at_ns) return masters[i];
  }
  return masters.back();
}

// A restarted broker opens its ports after its recovery. An elected one first takes its role.
std::int64_t serving_time(const RunResult& run, const WayBack& way, const NewMaster& master) {
  const std::int64_t begin_ns = master.begin.at_ns;
  std::int64_t serving_ns = begin_ns;
  for (const BrokerLife& life : way.lives) {
    if (life.broker != master.broker || life.started_ns > begin_ns) continue;
    serving_ns = life.serving_ns < 0 ? kNotRecovered : std::max(life.serving_ns, begin_ns);
  }
  const Election* const election = run.failover ? run.failover->first_after(begin_ns - 1) : nullptr;
  if (election == nullptr || election->broker != run.replicas[master.broker].broker)
    return serving_ns;
  return std::max(serving_ns, election->serving_ns);
}

// Returns the time at which the last of the group's producers first sent to the new master.
std::int64_t routes_time(const History& history, std::size_t broker, std::int64_t serving_ns) {
  if (serving_ns == kNotRecovered) return kNotRecovered;
  // A broker that moves between hosts has several addresses. Only the new one acknowledges.
  const std::optional<SendRecord> served = first_acked_by(history, broker, serving_ns);
  std::map<std::uint32_t, std::int64_t> first_ns;  // By producer.
  std::set<std::uint32_t> still_sending;
  for (const SendRecord& send : history.sends) {
    if (send.invoked_ns >= serving_ns) still_sending.insert(send.producer);
    for (const AttemptRecord& attempt : send.attempts) {
      if (attempt.broker < 0 || history.group_of(attempt) != history.brokers[broker].group)
        continue;
      std::int64_t& first = first_ns.try_emplace(send.producer, kNotRecovered).first->second;
      const std::int64_t sent_ns = send.invoked_ns + attempt.delay_ns;
      const bool arrives = attempt.broker == static_cast<std::int32_t>(broker) &&
                           (!served || attempt.address == served->attempts.back().address);
      if (arrives && sent_ns >= serving_ns) first = std::min(first, sent_ns);
    }
  }
  std::int64_t latest_ns = serving_ns;
  for (const auto& [producer, time_ns] : first_ns) {
    if (still_sending.contains(producer)) latest_ns = std::max(latest_ns, time_ns);
  }
  return latest_ns;
}

LayerTimes layers_of(const History& history, const RunResult& run, const RecoveryFacts& facts,
                     std::int32_t group, std::int64_t fault_ns) {
  const std::optional<NewMaster> master = new_master_of(history, run, group, fault_ns);
  if (!master && facts.has_master.at(static_cast<std::size_t>(group))) return {};
  if (!master) return {kNotRecovered, kNotRecovered, kNotRecovered, kNotRecovered};
  const std::int64_t serving_ns = serving_time(run, facts.way, *master);
  return {master->begin.at_ns, std::max(master->begin.at_ns, master->begin.dispatched_ns),
          serving_ns, routes_time(history, master->broker, serving_ns)};
}

// What one consumer group got from one broker group.
struct DeliveryStream {
  // The earliest and the latest first delivery in each half second. Shorter pauses change nothing.
  std::map<std::int64_t, std::pair<std::int64_t, std::int64_t>> times_ns;
  std::int64_t last_late_ns = -1;
  std::set<std::int32_t> stalled_queues;  // Their newest messages were not delivered.

  void add(std::int64_t time_ns) {
    auto& span =
        times_ns.try_emplace(times_ns.end(), time_ns / (kRecoverySecondNs / 2), time_ns, time_ns)
            ->second;
    span = {std::min(span.first, time_ns), std::max(span.second, time_ns)};
  }
};

// Returns the end of the last pause or the time of the last late delivery, or -1.
std::int64_t caught_up_time(const DeliveryStream& stream, FaultTimes faults,
                            std::int64_t last_send_ns) {
  if (!stream.stalled_queues.empty()) return kNotRecovered;
  std::vector<std::int64_t> times;
  for (const auto& [slot, span] : stream.times_ns)
    times.insert(times.end(), {span.first, span.second});
  if (times.empty()) return -1;
  std::int64_t pause_max_ns = kRecoverySecondNs;
  std::int64_t caught_up_ns = stream.last_late_ns;
  for (std::size_t i = 1; i < times.size(); ++i) {
    const std::int64_t pause_ns = times[i] - times[i - 1];
    if (times[i] < faults.first_ns) {
      pause_max_ns = std::max(pause_max_ns, 2 * pause_ns);
    } else if (pause_ns > pause_max_ns) {
      caught_up_ns = std::max(caught_up_ns, times[i]);
    }
  }
  // The last sends may be in flight, or wait for the consumer's next pull.
  return last_send_ns - times.back() > 2 * pause_max_ns ? kNotRecovered : caught_up_ns;
}

std::int64_t consumers_time(const History& history, const RunResult& run,
                            const RecoveryFacts& facts, FaultTimes faults) {
  if (history.consumers.empty() || history.sends.empty()) return -1;
  const std::int64_t load_end_ns = history.sends.back().invoked_ns;
  std::vector<std::int64_t> by_producer_ns(history.producers.size());
  for (const SendTimes& send : history.times_since(0))
    by_producer_ns.at(send.producer) = send.invoked_ns;
  std::map<std::string_view, std::int64_t> last_send_ns;  // By topic.
  for (std::size_t i = 0; i < by_producer_ns.size(); ++i) {
    std::int64_t& last_ns = last_send_ns[history.producers[i].topic];
    if (!history.producers[i].defers()) last_ns = std::max(last_ns, by_producer_ns[i]);
  }
  std::map<std::pair<std::uint32_t, std::int32_t>, DeliveryStream> streams;
  for_each_owed_delivery(history, run.loss, facts.deliveries_of, [&](const OwedDelivery& owed) {
    DeliveryStream& stream = streams[{owed.consumer, owed.queue.broker_group}];
    const std::int64_t due_ns = owed.send.completed_ns + kRecoverySecondNs;
    if (owed.first_ns) {
      stream.add(*owed.first_ns);
      if (*owed.first_ns > due_ns)
        stream.last_late_ns = std::max(stream.last_late_ns, *owed.first_ns);
      stream.stalled_queues.erase(owed.queue.queue_id);
    } else if (due_ns < load_end_ns && !owed.lost) {
      stream.stalled_queues.insert(owed.queue.queue_id);
    }
  });
  std::int64_t latest_ns = -1;
  for (auto& [key, stream] : streams) {
    const std::int64_t end_ns = last_send_ns[history.consumers[key.first].topic];
    latest_ns = std::max(latest_ns, caught_up_time(stream, faults, end_ns));
  }
  return latest_ns;
}

std::int64_t count_groups_left_out(const History& history) {
  std::map<std::string, bool> only_deferred;  // By topic.
  for (const ProducerRecord& producer : history.producers)
    only_deferred.try_emplace(producer.topic, true).first->second &= producer.defers();
  std::int64_t count = 0;
  for (const auto& [topic, is_left_out] : only_deferred)
    count += is_left_out ? std::ssize(history.readers_of(topic)) : 0;
  return count;
}

}  // namespace

std::optional<RecoveryReport> measure_recovery(const History& history, const RunResult& run,
                                               const RecoveryFacts& facts) {
  FaultTimes faults;
  for (const FaultFact& fault : run.faults) {
    if (!fault.breaks || fault.began_ns < 0) continue;
    faults = {std::min(faults.first_ns, fault.began_ns), std::max(faults.last_ns, fault.began_ns)};
  }
  if (faults.last_ns < 0 || history.brokers.empty()) return std::nullopt;
  LayerTimes slowest;
  for (std::int32_t group = 0; group < std::ssize(facts.has_master); ++group) {
    const LayerTimes own = layers_of(history, run, facts, group, faults.last_ns);
    slowest = {std::max(slowest.commit_log_ns, own.commit_log_ns),
               std::max(slowest.consume_queue_ns, own.consume_queue_ns),
               std::max(slowest.serving_ns, own.serving_ns),
               std::max(slowest.routes_ns, own.routes_ns)};
  }
  if (run.loss.lost_in_log() > 0) slowest.consume_queue_ns = kNotRecovered;
  const auto since_fault = [&faults](std::int64_t time_ns) -> std::optional<std::int64_t> {
    if (time_ns == kNotRecovered) return std::nullopt;
    return std::max<std::int64_t>(time_ns - faults.last_ns, 0);
  };
  // One step of the dispatcher writes a record's ConsumeQueue entry and its index entries.
  const bool index_complete = run.loss.index_missed == 0 && run.loss.index_endless == 0;
  return RecoveryReport{
      .switch_ns = since_fault(slowest.serving_ns),
      .commit_log_ns = since_fault(slowest.commit_log_ns),
      .consume_queue_ns = since_fault(slowest.consume_queue_ns),
      .index_ns = since_fault(index_complete ? slowest.consume_queue_ns : kNotRecovered),
      .routes_ns = since_fault(slowest.routes_ns),
      .consumers_ns = since_fault(consumers_time(history, run, facts, faults)),
      .error_peak_percent = error_peak_percent(history, faults.first_ns),
      .index_read = facts.index_read,
      .groups_left_out = count_groups_left_out(history)};
}

}  // namespace drydock::reports
