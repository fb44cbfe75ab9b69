// What the runs of one cell did to the cluster's users. The summary and the adviser both use it.
#pragma once

#include <cstdint>
#include <string>

#include "reports/loss/kinds.hpp"
#include "reports/record/cause.hpp"
#include "reports/record/drill_result.hpp"

namespace drydock::reports {

struct Harm {
  LossKinds kinds;
  HarmCauses causes;
  std::int64_t acked = 0;
  std::int64_t lost = 0;
  bool unread = false;      // Some run does not show what was lost.
  bool missed = false;      // In some run, a fault found nothing to break.
  bool stays_down = false;  // In some run, writes never resumed, although every broker could start.
  std::int64_t outage_ns = 0;  // The median.
  std::int64_t shortest_outage_ns = 0;
  std::int64_t longest_outage_ns = 0;
  std::int64_t send_ns = 0;  // The median latency before the fault, or 0 if nothing was acked then.
  // Each of the next three is that of the worst run.
  std::int64_t skipped = 0;
  std::int64_t repeated = 0;
  std::int64_t late_ns = 0;  // It is 0 unless a consumer waited longer than the outage explains.
  std::int64_t torn = 0;     // The records with torn properties, in all runs.
  Degradation degradation;   // That of the run with the median time of failing sends.
  std::uint64_t worst_seed = 0;

  bool fails_to_start() const {
    return causes.contains(Cause::state_files) || causes.contains(Cause::failed_start);
  }
  bool has_answer() const { return lost > 0 || (!unread && !missed && acked > 0); }
};

// The outage is that of `group`, or of the topic if the cell has no group of that name.
Harm harm_of(const CellResult& cell, const std::string& group = "");

}  // namespace drydock::reports
