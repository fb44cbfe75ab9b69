// A drill names its first master, but any broker can win DLedger's first election.
#pragma once

#include <cstdint>

#include "engine/config/configuration.hpp"

namespace drydock::scenarios {

struct TransferRequest {
  Endpoint to;
  std::string frame;  // Nobody needs to wait for its answer.
};

// Returns the request with which DLedger's own command asks the leader of `term` to transfer the
// leadership to the member `successor`.
TransferRequest leadership_transfer(const BrokerConfiguration& leader, std::int64_t term,
                                    const std::string& successor);

}  // namespace drydock::scenarios
