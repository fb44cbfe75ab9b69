// How a cluster and its clients recovered from the last fault of a run. docs/reference/quarterly.md
// defines each figure.
#pragma once

#include <cstdint>
#include <optional>

namespace drydock::reports {

// Each time counts from the last fault that broke something, and is that of the slowest broker
// group. It is 0 if nothing had to recover, and has no value if the recovery never came.
struct RecoveryReport {
  std::optional<std::int64_t> switch_ns = 0;
  std::optional<std::int64_t> commit_log_ns = 0;
  std::optional<std::int64_t> consume_queue_ns = 0;
  std::optional<std::int64_t> index_ns = 0;  // It has a meaning only if `index_read` is set.
  std::optional<std::int64_t> routes_ns = 0;
  std::optional<std::int64_t> consumers_ns = 0;
  std::int64_t error_peak_percent = 0;
  bool index_read = false;
  // `consumers_ns` leaves out these consumer groups, which get only delayed or transactional
  // messages.
  std::int64_t groups_left_out = 0;

  friend bool operator==(const RecoveryReport&, const RecoveryReport&) = default;
};

}  // namespace drydock::reports
