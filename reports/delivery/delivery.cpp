#include "reports/delivery/delivery.hpp"

#include <algorithm>
#include <set>

#include "reports/record/expiry.hpp"

namespace drydock::reports {

template <class Wanted>
const DeliveryChecker::Sighting* DeliveryChecker::find(std::uint64_t key, Wanted wanted) const {
  if (key >= latest_.size()) return nullptr;
  for (std::size_t i = latest_[key]; i != kNone; i = sightings_[i].earlier) {
    if (wanted(sightings_[i])) return &sightings_[i];
  }
  return nullptr;
}

bool DeliveryChecker::got_from(std::uint32_t consumer, std::int32_t queue_id,
                               std::uint64_t key) const {
  const auto there = [&](const Sighting& seen) {
    return seen.consumer == consumer && seen.queue_id == queue_id;
  };
  return find(key, there) != nullptr;
}

void DeliveryChecker::take(const DeliveryRecord& delivery) {
  const std::uint64_t key = delivery.key;
  std::int64_t& furthest = furthest_[{delivery.consumer, delivery.queue_id}];
  furthest = std::max(furthest, delivery.queue_offset);
  if (key == kNoKey) return;  // Phantoms are counted where the log is judged.
  if (delivery.queue_offset < furthest && !got_from(delivery.consumer, delivery.queue_id, key)) {
    ++counts_.out_of_order;
  }
  const auto its_own = [&](const Sighting& seen) { return seen.consumer == delivery.consumer; };
  ++(find(key, its_own) == nullptr ? counts_.delivered : counts_.again);

  const Sighting* const same = find(key, [&](const Sighting& seen) {
    return its_own(seen) && seen.queue_id == delivery.queue_id &&
           seen.physical_offset == delivery.physical_offset;
  });
  if (same != nullptr) {
    rewound_to_ns_ = std::min(rewound_to_ns_, same->at_ns);
    return;
  }
  if (key >= latest_.size()) latest_.resize(key + 1, kNone);
  sightings_.push_back({delivery.consumer, delivery.queue_id, delivery.physical_offset,
                        delivery.at_ns, latest_[key]});
  latest_[key] = sightings_.size() - 1;
}

DeliveryReport DeliveryChecker::report(const History& history, const FinalStore& store,
                                       Moments moments) const {
  DeliveryReport report = counts_;
  report.rewind_ns = std::max<std::int64_t>(moments.calm_until_ns - rewound_to_ns_, 0);
  std::vector<bool> kept(latest_.size());
  for (const StoredCopy& copy : store.copies) {
    if (!copy.in_queue || !copy.key_known) continue;
    if (copy.key < kept.size()) kept[copy.key] = true;
    count_undelivered(copy, history, store, report);
  }
  for (std::uint64_t key = 1; key < kept.size(); ++key) {
    if (!kept[key]) report.gone += count_gone(key, history, store, moments.judged_ns);
  }
  return report;
}

std::int64_t DeliveryChecker::count_gone(std::uint64_t key, const History& history,
                                         const FinalStore& store, std::int64_t judged_ns) const {
  const SendRecord* const send = history.find(key);
  if (send != nullptr && has_expired(*send, store)) return 0;
  std::set<std::uint32_t> consumers;
  for (std::size_t i = latest_[key]; i != kNone; i = sightings_[i].earlier) {
    const Sighting& seen = sightings_[i];
    const DeliveryRecord delivery{.physical_offset = seen.physical_offset, .at_ns = seen.at_ns};
    if (send != nullptr && has_expired(*send, delivery, store)) return 0;
    const bool late = seen.at_ns >= judged_ns && seen.physical_offset >= store.end_offset;
    if (!late) consumers.insert(seen.consumer);
  }
  return std::ssize(consumers);
}

// What lies before the furthest offset to which a consumer has come is skipped: it was put past it.
void DeliveryChecker::count_undelivered(const StoredCopy& copy, const History& history,
                                        const FinalStore& store, DeliveryReport& report) const {
  const StoredQueue& queue = store.queues.at(static_cast<std::size_t>(copy.queue));
  for (std::uint32_t consumer = 0; consumer < history.consumers.size(); ++consumer) {
    if (history.consumers[consumer].topic != queue.topic) continue;
    if (got_from(consumer, queue.queue_id, copy.key)) continue;
    ++report.undelivered;
    const auto furthest = furthest_.find({consumer, queue.queue_id});
    if (furthest != furthest_.end() && copy.queue_offset <= furthest->second) ++report.skipped;
  }
}

}  // namespace drydock::reports
