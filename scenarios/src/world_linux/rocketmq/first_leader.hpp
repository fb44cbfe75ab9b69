// A drill names its first master, but any broker can win DLedger's first election.
#pragma once

#include <cstdint>

#include "engine/config/configuration.hpp"

namespace drydock::scenarios {

// Asks the leader of `term` to transfer the leadership to the member `successor`, as DLedger's own
// command does. It does not wait for the answer.
void request_leadership_transfer(const BrokerConfiguration& leader, std::int64_t term,
                                 const std::string& successor);

}  // namespace drydock::scenarios
