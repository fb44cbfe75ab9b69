// What `mqadmin electMaster` does.
#pragma once

#include <functional>

#include "engine/config/configuration.hpp"
#include "engine/runtime/context.hpp"

namespace drydock::scenarios {

// Asks the leading controller to elect this broker. Calls `refused` unless that succeeds.
Task<void> request_election(Context& context, BrokerConfiguration broker, std::int64_t broker_id,
                            std::function<void()> refused);

}  // namespace drydock::scenarios
