#include "reports/delivery/held_copies.hpp"

#include <algorithm>
#include <limits>
#include <set>

#include "reports/record/cut_bodies.hpp"

namespace drydock::reports {
namespace {

using HeldKind = DeferredRecord::Kind;

std::uint64_t held_key(const HeldCopy& held) { return held.copy.key; }

bool is_queued_by_broker(const HeldCopy& held) {
  return held.record.kind == HeldKind::scheduled || held.record.kind == HeldKind::half ||
         held.record.kind == HeldKind::timed;
}

// Returns true if two copies of one key stand for the same attempt and the same retry.
bool is_same_message(const HeldCopy& one, const HeldCopy& other) {
  const auto identity = [](const HeldCopy& each) {
    return std::tie(each.copy.group, each.copy.attempt, each.record.consumer_group,
                    each.record.reconsume_times);
  };
  return identity(one) == identity(other);
}

// Returns true if the broker can have made `later` from `held`, which comes before it in the log.
bool comes_from(const HeldCopy& later, const HeldCopy& held) {
  if (!is_same_message(later, held)) return false;
  const HeldKind kind = later.record.kind;
  if (held.record.kind == HeldKind::half)
    return kind == HeldKind::half || kind == HeldKind::discarded;
  return kind == HeldKind::released || kind == HeldKind::retry;
}

// How far a broker has come in one delay level, or in its half messages.
struct QueueProgress {
  std::int64_t passed_offset = -1;
  std::int64_t idle_ms = std::numeric_limits<std::int64_t>::max();
};
using ProgressByQueue = std::map<std::int32_t, QueueProgress>;

// Pairs the copies of one key with their successors, oldest first. Marks the others as pending.
// After a crash the broker moves a copy on twice, so a successor proves only that it has passed the
// oldest copy of that message.
void match_successors(std::span<HeldCopy> copies, ProgressByQueue& progress) {
  std::vector<bool> used(copies.size());
  for (std::size_t i = 0; i < copies.size(); ++i) {
    HeldCopy& held = copies[i];
    held.pending = is_queued_by_broker(held);
    const bool oldest = std::ranges::none_of(copies.first(i), [&held](const HeldCopy& earlier) {
      return is_same_message(earlier, held);
    });
    for (std::size_t next = i + 1; held.pending && next < copies.size(); ++next) {
      if (used[next] || !comes_from(copies[next], held)) continue;
      used[next] = true;
      held.pending = false;
      QueueProgress& queue = progress[held.copy.queue];
      if (oldest) queue.passed_offset = std::max(queue.passed_offset, held.copy.queue_offset);
      queue.idle_ms = std::min(queue.idle_ms, copies[next].record.age_ms);
    }
  }
}

std::int64_t wait_ms_of(const HeldCopy& held, const History& history, const DeferredRules& rules) {
  if (held.record.kind == HeldKind::half) return rules.check_ms;
  if (held.record.kind == HeldKind::timed)
    return history.producers.at(history.sends[held.copy.key - 1].producer).delay_ms;
  return rules.level(std::max(held.copy.queue_id, 0) + 1).longest_ms;
}

bool is_left_behind(const HeldCopy& held, const QueueProgress& queue, const History& history,
                    const DeferredRules& rules) {
  if (held.record.kind != HeldKind::timed && held.copy.queue_offset < queue.passed_offset)
    return true;
  const std::int64_t wait_ms = wait_ms_of(held, history, rules);
  return std::min(held.record.age_ms, rules.calm_ms) > wait_ms + kOverdueMs &&
         queue.idle_ms > kOverdueMs;
}

// The broker group and queue offset of each half message that an op message names.
using EndedHalves = std::set<std::pair<std::int32_t, std::int64_t>>;

std::vector<HeldCopy> take_held(const History& history, FinalStore& store, EndedHalves& ended) {
  std::map<std::pair<std::int32_t, std::int64_t>, const DeferredRecord*> records;
  for (const DeferredRecord& record : store.deferred)
    records[{record.group, record.physical_offset}] = &record;
  std::vector<HeldCopy> held;
  PackedTable<StoredCopy> others;
  for (StoredCopy copy : store.copies) {
    if (is_cut_short(copy, history)) copy.intact = false;
    const auto found = records.find({copy.group, copy.physical_offset});
    if (found != records.end()) {
      const DeferredRecord& record = *found->second;
      for (const std::int64_t half : record.ended_halves) ended.emplace(copy.group, half);
      // The timer wheel has its own index of the log.
      const bool sound =
          copy.intact && (copy.in_queue || record.kind == HeldKind::timed) && history.has(copy.key);
      if (sound) held.push_back({record, copy});
      if (record.kind != HeldKind::released) {
        if (sound || (record.kind == HeldKind::op && !copy.torn_properties)) continue;
        copy.in_queue = false;
      }
    }
    others.push_back(copy);
  }
  store.copies = std::move(others);
  return held;
}

}  // namespace

HeldCopies::HeldCopies(const History& history, FinalStore& store, const DeferredRules& rules) {
  if (store.deferred.empty()) return;
  EndedHalves ended;
  copies_ = take_held(history, store, ended);
  std::ranges::stable_sort(copies_, {}, held_key);
  ProgressByQueue progress;
  for (auto first = copies_.begin(); first != copies_.end();) {
    const auto last = std::ranges::upper_bound(first, copies_.end(), first->copy.key, {}, held_key);
    match_successors({first, last}, progress);
    first = last;
  }
  for (HeldCopy& held : copies_) {
    if (!held.pending) continue;
    const bool has_ended = held.record.kind == HeldKind::half &&
                           ended.contains({held.copy.group, held.copy.queue_offset});
    held.pending = !has_ended && !is_left_behind(held, progress[held.copy.queue], history, rules);
  }
}

std::span<const HeldCopy> HeldCopies::of(std::uint64_t key) const {
  const auto found = std::ranges::equal_range(copies_, key, {}, held_key);
  return {found.begin(), found.end()};
}

}  // namespace drydock::reports
