// reports/rto answers "for how long could nothing be written, and where did that time go" from the
// history and the moment at which the fault took effect.
//
//   rto      rto.fault and rto.client, and the baseline before the fault
//   steady   rto.steady: until it was as good as before
//   stages   the parts of rto.fault
//   outage_timeline  the detailed stages of an outage
//   recovery the switch of the master, the recovery layers, and the clients' recovery
//   consumer_wait  for how long a consumer got none of the messages that were waiting
//   needless_scan  whether a recovery has read more than it needs to
//
// This file: the figures of design section 0 that need nothing but the history.
#pragma once

#include "reports/record/history.hpp"
#include "reports/record/run_result.hpp"

namespace drydock::reports {

// What a run knows of its own times; ns since its start.
struct RtoWindow {
  std::int64_t fault_ns = -1;     // When the fault took effect.
  std::int64_t load_end_ns = -1;  // From then on no send was invoked.
};

// `rto.fault`, its stages, `rto.client`, `rto.steady`. Sends that are still open count as ended
// when the load did. `ends`: the moments at which stages were over (stages.hpp).
RtoReport measure_rto(const History& history, const BaselineReport& baseline,
                      const RtoWindow& window, const StageTimes& ends);

// From the invocation of a send that failed to the first SEND_OK of a later one to the same topic.
struct ClientOutage {
  std::int64_t began_ns = -1;                 // -1: no send failed.
  std::optional<std::int64_t> length_ns = 0;  // None: nothing was acknowledged any more.
};
// `rto.client`: the longest one of the sends that were invoked after `after_ns` and failed, before
// the next fault if there is one. Where sends fail now and then, the very last ones may: after an
// outage that ended, one that begins less than a time-out before the last send counts up to there.
ClientOutage client_outage(const History& history, std::int64_t after_ns,
                           std::optional<std::int64_t> next_fault_ns);

// Returns the longest such outage since the plan's first step, if it began before `first_fault_ns`.
std::int64_t outage_before_faults(const History& history, const std::vector<FaultFact>& plan,
                                  std::int64_t first_fault_ns);

// Returns the length of an outage without its idle times. An idle time has no send in flight, lasts
// more than two seconds, and does not lie between two sends that failed during the outage.
std::int64_t without_idle_time(const History& history, std::int64_t began_ns,
                               std::int64_t length_ns);

// Acknowledged, and within its time-out.
bool acked_in_time(const History& history, const SendTimes& send);
// Completion of the first acknowledged send that was invoked after `after_ns`; none if there is
// none.
std::optional<std::int64_t> first_ack_invoked_after(const History& history, std::int64_t after_ns);

// The acknowledged sends that were invoked and completed in [begin_ns, end_ns).
BaselineReport measure_baseline(const History& history, std::int64_t begin_ns, std::int64_t end_ns);

}  // namespace drydock::reports
