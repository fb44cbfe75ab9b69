// Assigns lost, skipped and unread messages to the steps of an upgrade.
#pragma once

#include "reports/delivery/accounts.hpp"

namespace drydock::reports {

// The store is read only at the end. So a message counts at the step in which it fell due, even if
// a later step has removed it.
void account_for_steps(const AccountFacts& facts, RunResult& run);

}  // namespace drydock::reports
