// The root causes that a diagnosis can name, and what an operator generally does about each.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "reports/record/run_result.hpp"

namespace drydock::reports {

enum class Cause : std::uint8_t {
  fault,  // Nothing more specific than a fault of the drill is known.
  disk_full,
  forced_deletion,
  expiry,
  message_too_large,
  missing_copy,
  cold_start,
  stranded_slave,
  diverged_slave,
  slow_disk,
  broker_busy,
  missing_topic,
  no_permission,
  failed_write,
  process_death,
  out_of_memory,
  out_of_files,
  failed_start,
  second_master,
  retries,
  stale_offsets,
  reused_offsets,
  slow_start,
  slow_slave,
  forced_detach,
  store_erased,
  slave_not_readable,
  volume_wait,
  silent_broker,
  stopped_schedule,
  cold_reads,
  count_,
};
std::string_view name_of(Cause cause);
// Returns advice that has not been simulated, or an empty string.
std::string_view general_advice(Cause cause);

struct RootCause {
  Cause cause = Cause::fault;
  std::string text;      // Completes "because ...". It is empty if nothing is known.
  bool is_known = true;  // If false, the text only tells what was seen.
};

// Describes a trouble as a root cause.
RootCause cause_of(const Trouble& trouble, const RunResult& run);

}  // namespace drydock::reports
