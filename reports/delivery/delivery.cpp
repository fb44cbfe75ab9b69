#include "reports/delivery/delivery.hpp"

#include <algorithm>
#include <set>

#include "reports/record/expiry.hpp"

namespace drydock::reports {
namespace {

// Returns the send without its attempts at other broker groups, whose logs use the same offsets.
SendRecord sent_to(std::int32_t broker_group, SendRecord send, const History& history) {
  std::erase_if(send.attempts, [&](const AttemptRecord& attempt) {
    return history.group_of(attempt) != broker_group;
  });
  return send;
}

// An attempt that timed out has no offset of its own, so the copy identifies its record. If several
// masters wrote that offset for attempts of the send, all of their records must have expired.
bool has_expired_copy(const SendRecord& send, const StoredCopy& copy, const FinalStore& store) {
  const DeliveryRecord record{.physical_offset = copy.physical_offset, .at_ns = INT64_MAX};
  bool expired = false;
  for (const AttemptRecord& attempt : send.attempts) {
    const MasterLife* const life = origin_of(send, attempt, record, store);
    if (life == nullptr) continue;
    if (!any_holds(life->expired, copy.physical_offset)) return false;
    expired = true;
  }
  return expired;
}

}  // namespace

template <class Wanted>
std::size_t DeliveryChecker::find(std::uint64_t key, Wanted wanted) const {
  if (key >= latest_.size()) return kNone;
  for (std::size_t i = latest_[key]; i != kNone;) {
    const Sighting seen = sightings_[i];
    if (wanted(seen)) return i;
    i = seen.earlier;
  }
  return kNone;
}

bool DeliveryChecker::got_from(std::uint32_t consumer, QueueKey queue, std::uint64_t key) const {
  const auto there = [&](const Sighting& seen) {
    return seen.consumer == consumer &&
           (seen.queue == queue || seen.queue == QueueKey{queue.broker_group, kAnyQueue});
  };
  return find(key, there) != kNone;
}

bool DeliveryChecker::received(std::uint32_t consumer, std::uint64_t key) const {
  return find(key, [consumer](const Sighting& seen) { return seen.consumer == consumer; }) != kNone;
}

bool DeliveryChecker::started_after(std::uint32_t consumer, QueueKey queue,
                                    const SendRecord& send) const {
  if (unwanted_.contains({consumer, send.key})) return true;
  const auto start = starts_.find({consumer, queue});
  return start != starts_.end() && start->second.queue_offset > 0 &&
         send.invoked_ns <= start->second.backlog_until_ns;
}

void DeliveryChecker::take(const DeliveryRecord& delivery) {
  const std::uint64_t key = delivery.key;
  const QueueKey queue{delivery.broker_group, delivery.queue_id};
  std::int64_t& furthest = furthest_[{delivery.consumer, queue}];
  if (!delivery.unordered) furthest = std::max(furthest, delivery.queue_offset);
  if (key == kNoKey) return;  // Phantoms are counted where the log is judged.
  // The offset of a revived message is that of a retry topic, which promises no order.
  const bool out_of_order = queue.queue_id != kAnyQueue && delivery.queue_offset < furthest &&
                            !got_from(delivery.consumer, queue, key);
  const auto its_own = [&](const Sighting& seen) { return seen.consumer == delivery.consumer; };
  ++(find(key, its_own) == kNone ? counts_.delivered : counts_.again);

  const std::size_t same = find(key, [&](const Sighting& seen) {
    return its_own(seen) && seen.queue == queue && seen.physical_offset == delivery.physical_offset;
  });
  if (same != kNone) {
    sightings_.update(same, [&](Sighting& seen) { seen.again_ns = delivery.at_ns; });
    return;
  }
  if (key >= latest_.size()) latest_.resize(key + 1, kNone);
  sightings_.push_back({.consumer = delivery.consumer,
                        .queue = queue,
                        .out_of_order = out_of_order,
                        .queue_offset = delivery.queue_offset,
                        .physical_offset = delivery.physical_offset,
                        .at_ns = delivery.at_ns,
                        .buffered_ns = delivery.buffered_ns,
                        .earlier = latest_[key]});
  ENSURE(sightings_.size() < kNone);
  latest_[key] = static_cast<std::uint32_t>(sightings_.size() - 1);
}

std::vector<DeliveryRecord> DeliveryChecker::deliveries_of(std::uint64_t key) const {
  std::vector<DeliveryRecord> all;
  if (key >= latest_.size()) return all;
  for (std::size_t i = latest_[key]; i != kNone;) {
    const Sighting seen = sightings_[i];
    i = seen.earlier;
    for (const std::int64_t at_ns : {seen.at_ns, seen.again_ns}) {
      if (at_ns < 0) continue;
      all.push_back({seen.consumer, key, seen.queue.queue_id, seen.queue_offset,
                     seen.physical_offset, at_ns, seen.queue.broker_group});
    }
  }
  std::ranges::sort(all, {}, &DeliveryRecord::at_ns);
  return all;
}

void DeliveryChecker::take(const Start& start) {
  starts_.try_emplace({start.consumer, start.queue}, start);
}

DeliveryChecker::Excuses DeliveryChecker::excuses_of(const History& history,
                                                     const MayBeLost& may_be_lost) const {
  Excuses excuses{.sightings = std::vector<bool>(sightings_.size())};
  for (std::uint64_t key = 1; may_be_lost && key < latest_.size(); ++key) {
    for (std::size_t i = latest_[key]; i != kNone; i = sightings_[i].earlier) {
      const Sighting seen = sightings_[i];
      const DeliveryRecord delivery{.physical_offset = seen.physical_offset,
                                    .at_ns = seen.at_ns,
                                    .broker_group = seen.queue.broker_group,
                                    .buffered_ns = seen.buffered_ns};
      if (!may_be_lost(history.sends[key - 1], delivery)) continue;
      excuses.sightings[i] = true;
      excuses.reused.insert({{seen.consumer, seen.queue}, seen.queue_offset});
    }
  }
  return excuses;
}

std::map<DeliveryChecker::ConsumerQueue, std::int64_t> DeliveryChecker::newest_sends(
    const History& history, std::int64_t until_ns) const {
  std::map<ConsumerQueue, std::int64_t> newest;
  for (std::uint64_t key = 1; key < latest_.size(); ++key) {
    const std::optional<SendRecord> send = history.find(key);
    if (!send) continue;
    for (std::size_t i = latest_[key]; i != kNone; i = sightings_[i].earlier) {
      const Sighting seen = sightings_[i];
      const ConsumerQueue where{seen.consumer, seen.queue};
      // A client that reads a queue with several requests at once has no furthest offset.
      if (seen.at_ns <= until_ns && seen.queue_offset <= furthest_.at(where) &&
          furthest_.at(where) > 0)
        newest[where] = std::max(newest[where], send->invoked_ns);
    }
  }
  return newest;
}

void DeliveryChecker::count_expired_unread(const History& history, const FinalStore& store,
                                           std::int64_t intact_until_ns, DeliveryReport& report,
                                           Skips* skips) const {
  const auto has_deleted = [](const MasterLife& life) { return !life.expired.empty(); };
  if (std::ranges::none_of(store.master_lives, has_deleted)) return;
  const auto missed = [&](const SendRecord& send, std::uint32_t consumer) {
    const AttemptRecord& acked = *History::acked_attempt(send);
    const QueueKey queue{history.group_of(acked), acked.queue_id};
    const auto start = starts_.find({consumer, queue});
    const auto its_own = [consumer](const Sighting& seen) { return seen.consumer == consumer; };
    return history.first_member(consumer) == consumer &&
           !unwanted_.contains({consumer, send.key}) && history.wants(consumer, send) &&
           history.consumers[consumer].reads(history.producers.at(send.producer).topic, queue) &&
           (start == starts_.end() || send.invoked_ns > start->second.backlog_until_ns) &&
           find(send.key, its_own) == kNone;
  };
  const std::map<ConsumerQueue, std::int64_t> newest = newest_sends(history, intact_until_ns);
  for (const SendRecord& send : history.sends) {
    const AttemptRecord* const acked = History::acked_attempt(send);
    if (acked == nullptr || !has_expired(send, store)) continue;
    bool is_unread = false;
    for (std::uint32_t consumer = 0; consumer < history.consumers.size(); ++consumer) {
      if (!missed(send, consumer)) continue;
      const auto later = newest.find({consumer, {history.group_of(*acked), acked->queue_id}});
      if (later == newest.end() || later->second <= send.completed_ns ||
          history.producers.at(send.producer).defers()) {
        is_unread = true;
        continue;
      }
      ++report.skipped;
      if (skips != nullptr) skips->emplace(consumer, send.key);
    }
    report.expired_unread += is_unread;
  }
}

DeliveryReport DeliveryChecker::report(const History& history, const FinalStore& store,
                                       Moments moments, const MayBeLost& may_be_lost,
                                       Skips* skips) const {
  DeliveryReport report = counts_;
  const Excuses excuses = excuses_of(history, may_be_lost);
  report.out_of_order = std::ranges::count_if(sightings_, [&excuses](const Sighting& seen) {
    return seen.out_of_order && !excuses.cover({seen.consumer, seen.queue}, seen.queue_offset);
  });
  Awaited awaited;
  // The offset of an expired message is not known, so a permitted loss cannot excuse its skip.
  count_expired_unread(history, store, may_be_lost ? 0 : moments.no_deletion_until_ns, report,
                       skips);
  report.rewind_ns = rewind_ns(history, moments.calm_until_ns);
  std::vector<bool> kept(latest_.size());
  std::vector<std::vector<std::uint32_t>> readers;  // By queue.
  for (const StoredQueue& queue : store.queues) readers.push_back(history.readers_of(queue.topic));
  LogEnds ends;
  if (store.logs.empty()) ends[0] = store.end_offset;
  for (const StoredCopy& copy : store.copies) {
    if (!store.logs.empty()) ends[copy.group] = copy.physical_offset + copy.record_bytes;
    if (!copy.in_queue || !copy.key_known) continue;
    if (copy.key < kept.size()) kept[copy.key] = true;
    count_undelivered(copy, readers.at(static_cast<std::size_t>(copy.queue)), history, store,
                      excuses, report, skips, awaited);
  }
  check_key_order(history, awaited, report);
  for (std::uint64_t key = 1; key < kept.size(); ++key) {
    if (!kept[key] && latest_[key] != kNone)
      report.gone += count_gone(key, history, store, moments.judged_ns, ends, excuses);
  }
  return report;
}

// The sends of one sharding key are visited from the last to the first. A message is out of order
// if a later one, which was sent after its SEND_OK, has reached an ordered consumer before it.
// That is also certain if the message itself is still unread.
void DeliveryChecker::check_key_order(const History& history, const Awaited& awaited,
                                      DeliveryReport& report) const {
  if (std::ranges::none_of(history.producers, &ProducerRecord::sharding_keys)) return;
  using Line = std::tuple<std::uint32_t, std::uint32_t, std::uint64_t>;  // Consumer, producer, key.
  // For each later message, the earliest first delivery among it and those after it.
  std::map<Line, std::map<std::uint64_t, std::int64_t>> earliest_ns;
  for (std::uint64_t key = history.sends.size(); key > 0; --key) {
    const SendRecord send = history.sends[key - 1];
    const ProducerRecord& producer = history.producers[send.producer];
    if (producer.sharding_keys == 0) continue;
    std::map<std::uint32_t, Sighting> firsts;  // By consumer.
    find(key, [&firsts](const Sighting& seen) {
      firsts[seen.consumer] = seen;
      return false;
    });
    if (const auto unread = awaited.find(key); unread != awaited.end()) {
      for (const std::uint32_t consumer : unread->second)
        firsts.try_emplace(consumer, Sighting{.at_ns = INT64_MAX});
    }
    for (const auto& [consumer, seen] : firsts) {
      if (!history.consumers[consumer].ordered) continue;
      auto& later = earliest_ns[{consumer, send.producer, key % producer.sharding_keys}];
      const auto next = later.upper_bound(send.invoked_by_completion);
      if (send.outcome == SendOutcome::acked && next != later.end() && next->second < seen.at_ns) {
        ++report.out_of_key_order;
        if (!seen.out_of_order) ++report.out_of_order;
      }
      const std::int64_t rest_ns = later.empty() ? seen.at_ns : later.begin()->second;
      later[key] = std::min(rest_ns, seen.at_ns);
    }
  }
}

// A rebalance can repeat messages before the first fault. That rewind ends when they are repeated.
std::int64_t DeliveryChecker::rewind_ns(const History& history, std::int64_t calm_until_ns) const {
  std::int64_t longest = 0;
  for (const Sighting& seen : sightings_) {
    if (seen.again_ns < 0) continue;
    const bool shared = !history.consumers.at(seen.consumer).group.empty();
    const std::int64_t end_ns = shared ? std::min(seen.again_ns, calm_until_ns) : calm_until_ns;
    longest = std::max(longest, end_ns - seen.at_ns);
  }
  return longest;
}

std::int64_t DeliveryChecker::count_gone(std::uint64_t key, const History& history,
                                         const FinalStore& store, std::int64_t judged_ns,
                                         const LogEnds& ends, const Excuses& excuses) const {
  const std::optional<SendRecord> send = history.find(key);
  if (send && has_expired(*send, store)) return 0;
  std::set<std::uint32_t> consumers;
  for (std::size_t i = latest_[key]; i != kNone; i = sightings_[i].earlier) {
    const Sighting seen = sightings_[i];
    const DeliveryRecord delivery{.physical_offset = seen.physical_offset,
                                  .at_ns = seen.at_ns,
                                  .broker_group = seen.queue.broker_group,
                                  .buffered_ns = seen.buffered_ns};
    if (send && has_expired(sent_to(delivery.broker_group, *send, history), delivery, store))
      return 0;
    if (send && deletion_of_topic(*send, delivery.broker_group, history, store) != nullptr)
      continue;
    const auto end = ends.find(seen.queue.broker_group);
    const bool late =
        seen.at_ns >= judged_ns && (end == ends.end() || seen.physical_offset >= end->second);
    if (!late && !excuses.sightings[i]) consumers.insert(seen.consumer);
  }
  return std::ssize(consumers);
}

// The offset is the client's own claim, so the time of the send must confirm it.
bool DeliveryChecker::is_backlog(const StoredCopy& copy, ConsumerQueue where,
                                 const History& history) const {
  const auto start = starts_.find(where);
  if (start == starts_.end() || copy.queue_offset >= start->second.queue_offset) return false;
  const std::optional<SendRecord> send = history.find(copy.key);
  return send && send->invoked_ns <= start->second.backlog_until_ns;
}

// What lies before the furthest offset to which a consumer has come is skipped: it was put past it.
void DeliveryChecker::count_undelivered(const StoredCopy& copy,
                                        std::span<const std::uint32_t> readers,
                                        const History& history, const FinalStore& store,
                                        const Excuses& excuses, DeliveryReport& report,
                                        Skips* skips, Awaited& awaited) const {
  const StoredQueue& stored = store.queues.at(static_cast<std::size_t>(copy.queue));
  const QueueKey queue{copy.group, stored.queue_id};
  for (const std::uint32_t consumer : readers) {
    if (!history.consumers[consumer].reaches(queue) || unwanted_.contains({consumer, copy.key}))
      continue;
    if (got_from(consumer, queue, copy.key) || is_backlog(copy, {consumer, queue}, history))
      continue;
    const std::optional<SendRecord> send = history.find(copy.key);
    if (send && !history.wants(consumer, *send)) continue;
    ++report.undelivered;
    // A promoted slave may still have a message that its master deleted. It is in `expired_unread`.
    if (send && has_expired(*send, store)) continue;
    if (send && has_expired_copy(sent_to(copy.group, *send, history), copy, store)) continue;
    const auto furthest = furthest_.find({consumer, queue});
    if (furthest == furthest_.end() || copy.queue_offset > furthest->second) {
      if (history.consumers[consumer].ordered) awaited[copy.key].insert(consumer);
      continue;
    }
    if (skips != nullptr) skips->emplace(consumer, copy.key);
    if (!excuses.cover({consumer, queue}, copy.queue_offset)) ++report.skipped;
  }
}

}  // namespace drydock::reports
