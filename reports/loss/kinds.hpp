// Sorts lost messages by what became of them on the broker that readers end up with.
#pragma once

#include <cstdint>
#include <set>
#include <string_view>

#include "reports/record/run_result.hpp"

namespace drydock::reports {

enum class LossKind : std::uint8_t {
  store_destroyed,  // The store is gone, with its host or its disk.
  store_erased,     // The store was on no persistent volume.
  not_replicated,   // The broker that took over never had the message.
  unflushed,        // It was only in the page cache.
  in_pool,          // It was only in the transient store pool.
  flush_lie,        // The disk had confirmed a flush without doing it.
  log_damaged,      // It was stored, but the log was truncated or cannot be read there.
  not_in_queue,     // It is in the log, but its ConsumeQueue does not lead to it.
  count_,
};
using LossKinds = std::set<LossKind>;

std::string_view name_of(LossKind kind);
// Returns the broker of that group that was the last to become the master by that time.
std::optional<std::size_t> master_at(const RunResult& run, std::int32_t group,
                                     std::int64_t time_ns);
LossKind kind_of_message(const LostMessage& message, const RunResult& run);
// Returns the kinds of the run's lost messages. Those of excused messages are not known.
LossKinds loss_kinds_of(const RunResult& run);

}  // namespace drydock::reports
