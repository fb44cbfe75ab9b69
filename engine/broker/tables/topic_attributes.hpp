// The attributes of topics, such as message.type. Source: AttributeUtil and TopicAttributes.
#pragma once

#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include "engine/wire/register_broker.hpp"

namespace drydock {

// Applies a request such as "+message.type=FIFO,-cleanup.policy" to the attributes of `topic`,
// which is null for a new topic. Returns the attributes as JSON, or the reason for a refusal.
std::expected<std::string, std::string> altered_attributes(const TopicConfig* topic,
                                                           std::string_view request);

// Removes the first topic with an attribute and all later ones, in the order in which a slave of
// RocketMQ copies them. Returns true if there was such a topic.
bool drop_from_first_attribute(std::vector<TopicConfig>& topics);

}  // namespace drydock
