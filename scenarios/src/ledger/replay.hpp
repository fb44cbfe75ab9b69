// Turns the ledger into the records that Drydock's own clients would have written.
#pragma once

#include "reports/record/message_ledger.hpp"
#include "scenarios/src/workload/recorder.hpp"

namespace drydock::scenarios {

// `recorder` must know the brokers, and have no sends. The key of each send is then the number of
// its message.
void replay_ledger(const reports::MessageLedger& ledger, Recorder& recorder);

// Returns the status and the detail of an attempt.
SendAttempt status_of_attempt(const reports::WireAttempt& attempt);

}  // namespace drydock::scenarios
