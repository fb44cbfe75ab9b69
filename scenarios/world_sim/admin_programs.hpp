// What operators run: requests of RocketMQ's mqadmin, repeated until the broker answers.
#pragma once

#include <set>
#include <string>

#include "engine/runtime/context.hpp"

namespace drydock::scenarios {

enum class Writes : std::uint8_t { forbidden, allowed };

// updateTopicPerm, for those of the topics that the broker has.
Task<void> set_write_permission(Context& context, Endpoint broker, std::set<std::string> topics,
                                Writes writes);
// deleteExpiredCommitLog.
Task<void> order_deletion(Context& context, Endpoint broker);

}  // namespace drydock::scenarios
