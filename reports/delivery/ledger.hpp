// The business ledger: has every order that was consumed had its effect, and only once? A broker
// can deliver every message, and the answer still be no.
//
// An order that is still on its way, or in the hands of the listener, is not missing: it will come
// again. One whose message was lost is counted by reports/loss.
#pragma once

#include "reports/record/history.hpp"
#include "reports/record/run_result.hpp"

namespace drydock::reports {

// O(n log n).
LedgerReport check_ledger(const History& history);

}  // namespace drydock::reports
