// Measures harm short of an outage: how long sends failed, and how long the topic was slow.
#pragma once

#include "reports/record/history.hpp"
#include "reports/record/run_result.hpp"
#include "reports/rto/rto.hpp"

namespace drydock::reports {

// Covers the time from `window.fault_ns` to the end of the load. Without a baseline of at least a
// second, no time counts as slow.
Degradation measure_degradation(const History& history, const BaselineReport& baseline,
                                const RtoWindow& window);

}  // namespace drydock::reports
