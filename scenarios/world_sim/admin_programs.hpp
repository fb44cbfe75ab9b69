// What operators run: requests of RocketMQ's mqadmin, repeated until the broker answers.
#pragma once

#include <map>
#include <set>
#include <string>

#include "engine/runtime/context.hpp"

namespace drydock::scenarios {

enum class Writes : std::uint8_t { forbidden, allowed };

// updateTopicPerm, for those of the topics that the broker has.
Task<void> set_write_permission(Context& context, Endpoint broker, std::set<std::string> topics,
                                Writes writes);
// updateTopic: so many queues for each. It returns a moment later, when name servers have heard.
Task<void> make_topics(Context& context, Endpoint broker, std::map<std::string, int> queues);
// deleteExpiredCommitLog.
Task<void> order_deletion(Context& context, Endpoint broker);

}  // namespace drydock::scenarios
