#include "reports/order/order.hpp"

#include <algorithm>
#include <deque>
#include <map>
#include <tuple>
#include <vector>

#include "engine/types/ensure.hpp"
#include "reports/record/expiry.hpp"

namespace drydock::reports {
namespace {

// What readers get of one producer in one queue, as indices of the store's copies.
struct Line {
  std::deque<std::uint32_t> copies;
  std::int64_t last_index = 0;  // The index in the queue of the last one.
  std::int64_t last_offset = 0;
  bool sorted = true;
};
// By producer, group of brokers and queue id.
using Lines = std::map<std::tuple<std::uint32_t, std::int32_t, std::int32_t>, Line>;

std::int64_t index_in_queue(const StoredCopy& copy) {
  return copy.shifted_to < 0 ? copy.queue_offset : copy.shifted_to;
}

// Each line is in the order of its queue.
Lines lines_of(const History& history, const FinalStore& store) {
  const auto place = [](const StoredCopy& copy) {
    return std::pair(index_in_queue(copy), copy.physical_offset);
  };
  Lines lines;
  std::uint32_t next = 0;
  for (const StoredCopy& copy : store.copies) {
    const std::uint32_t index = next++;
    const std::optional<SendTimes> send = history.times_of(copy.key);
    if (!copy.key_known || !send || !copy.in_queue) continue;
    // Transactions reach the queue in the order of their commits, and the timer wheel has no order.
    if (!history.producers.empty()) {
      const ProducerRecord& producer = history.producers[send->producer];
      if (producer.transactional || producer.delay_ms > 0) continue;
    }
    Line& line = lines[{send->producer, copy.group, copy.queue_id}];
    line.copies.push_back(index);
    if (place(copy) < std::pair(line.last_index, line.last_offset)) line.sorted = false;
    std::tie(line.last_index, line.last_offset) = place(copy);
  }
  for (auto& [name, line] : lines) {
    if (line.sorted) continue;
    std::ranges::sort(line.copies, {}, [&](std::uint32_t i) { return place(store.copies[i]); });
  }
  return lines;
}

bool acked_in_queue(const History& history, const SendRecord& send, const StoredCopy& copy) {
  return send.outcome == SendOutcome::acked &&
         std::ranges::any_of(send.attempts, [&](const AttemptRecord& attempt) {
           return attempt.outcome == SendOutcome::acked && attempt.queue_id == copy.queue_id &&
                  history.group_of(attempt) == copy.group;
         });
}

// The latest invocation so far is kept: a message that was acknowledged before it comes too late.
// `seen`: by key; all false before and after.
void check_line(const History& history, const FinalStore& store, const Line& line,
                std::vector<bool>& seen, OrderReport& report) {
  StoredCopy latest = store.copies[line.copies.front()];
  std::vector<std::uint64_t> keys;
  for (const std::uint32_t index : line.copies) {
    const StoredCopy copy = store.copies[index];
    if (seen[copy.key]) continue;
    seen[copy.key] = true;
    keys.push_back(copy.key);
    if (copy.key >= latest.key) {
      latest = copy;
      continue;
    }
    const SendRecord send = history.sends[copy.key - 1];
    if (latest.key <= send.invoked_by_completion || !acked_in_queue(history, send, copy)) continue;
    // This is a duplicate, and retention has deleted the first copy.
    if (send.physical_offset < copy.physical_offset && has_expired(send, store)) continue;
    if (++report.violations > static_cast<std::int64_t>(kOrderExamplesMax)) continue;
    report.examples.push_back(
        {copy.key, latest.key, copy.queue_id, index_in_queue(copy), index_in_queue(latest)});
  }
  for (const std::uint64_t key : keys) seen[key] = false;
}

}  // namespace

OrderReport check_order(const History& history, const FinalStore& store) {
  ENSURE(store.read);
  OrderReport report;
  std::vector<bool> seen(history.sends.size() + 1);
  for (const auto& [name, line] : lines_of(history, store))
    check_line(history, store, line, seen, report);
  return report;
}

}  // namespace drydock::reports
