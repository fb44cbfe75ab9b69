// The figures of a cell over its runs.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "reports/record/drill_result.hpp"

namespace drydock::reports {

struct Spread {
  std::int64_t min = 0;
  std::int64_t median = 0;
  std::int64_t max = 0;
};

// Covers the runs that have figures. The others are counted in `harness_runs`.
struct CellSummary {
  std::int64_t runs = 0;
  std::int64_t harness_runs = 0;
  std::int64_t unread_runs = 0;  // Of `runs`: what they lost is not known.
  std::int64_t open_runs = 0;    // Of `runs`: inconclusive, or not read.
  std::int64_t acked = 0;
  std::int64_t acked_unread = 0;  // Of them, those in runs that were not read.
  // Of the runs that were read:
  std::int64_t lost = 0;
  std::int64_t lost_in_log = 0;  // Of the lost ones: in the log, but not in their queues.
  std::int64_t runs_with_loss = 0;
  std::int64_t corrupt = 0;
  std::int64_t phantoms = 0;
  std::int64_t duplicates = 0;
  std::int64_t order_violations = 0;
  DeliveryReport deliveries;
  std::int64_t unknown_stored = 0;
  std::int64_t unknown_absent = 0;
  std::int64_t failed = 0;
  std::int64_t failed_stored = 0;
  std::int64_t expired = 0;
  std::int64_t deleted_with_topic = 0;
  std::int64_t index_missed = 0;
  std::int64_t index_endless = 0;
  Spread lost_per_run;
  std::int64_t runs_without_fault = 0;  // No fault took effect: they had no outage.
  // Over the runs with a fault in which a send succeeded again; the others are counted in `never`.
  Spread rto_fault;
  Spread rto_client;
  Spread writes_down;  // The longer of rto.fault and rto.client in each run.
  Spread rto_steady;
  std::int64_t rto_fault_never = 0;
  std::int64_t rto_unseen = 0;  // The part of them in which the producers had run out of messages.
  std::int64_t rto_client_never = 0;
  std::int64_t rto_steady_never = 0;
  std::array<std::int64_t, static_cast<std::size_t>(Steady::count_)> steady{};  // Runs of each.
  std::array<Spread, kStages> stages;  // Each by itself: their medians need not add up.
  std::array<Spread, kDetailedStages> detailed_stages;  // The stages of rto.fault.
  std::array<Spread, kDetailedStages> outage_stages;    // The stages of each run's longer outage.
  // Of shared disks: of the sum over the runs, and of the takeovers that were completed.
  OwnershipReport ownership;
  std::int64_t takeovers = 0;
  std::array<Spread, kTakeoverSteps> takeover_steps;
  Spread latency_p50;  // Over the runs: of each run's own median in the phase `warm`.
  // Of the sends after the faults had been armed, of all producers together.
  std::int64_t sends_made = 0;
  std::int64_t sends_not_acked = 0;
  std::int64_t sends_busy = 0;
  Spread sends_acked;
  Spread sends_p50;
  Spread sends_p99;
  Spread sends_longest;

  bool lost_is_known() const { return unread_runs < runs || runs == 0; }
  std::int64_t acked_read() const { return acked - acked_unread; }
  std::int64_t runs_with_fault() const { return runs - runs_without_fault; }
};

CellSummary summarise(const CellResult& cell);
// Returns the number of runs in which writes never resumed after the fault.
std::int64_t runs_never_resumed(const CellSummary& summary);

// Returns how long writes were down. Some faults are felt only later, such as a disk that fills, so
// this is the longer of rto.fault and rto.client, without the time in which no producer sent.
Spread writes_down(const CellSummary& summary);

struct GroupSummary {
  std::string name;
  std::int64_t runs = 0;
  std::int64_t acked = 0;
  std::int64_t lost = 0;
  bool lost_is_known = false;  // True if any run has read the group's store.
  std::int64_t failed_attempts = 0;
  Spread outage = {};                // Over the runs in which the group resumed.
  std::int64_t runs_still_down = 0;  // The other runs.
  bool may_be_longer = false;        // True if some run gives only a lower bound of the outage.
};

// Returns one entry per group, or none if the cell has only one group.
std::vector<GroupSummary> summarise_groups(const CellResult& cell);

}  // namespace drydock::reports
