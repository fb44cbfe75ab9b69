#include "engine/broker/tables/topic_attributes.hpp"

#include <algorithm>
#include <bit>
#include <nlohmann/json.hpp>
#include <ranges>

#include "engine/wire/java_string.hpp"
#include "engine/wire/json_text.hpp"

namespace drydock {
namespace {

// The other attributes and values select stores that Drydock does not have.
constexpr std::string_view kSupportedAttributes[] = {
    "+message.type=NORMAL",      "+message.type=FIFO",    "+message.type=DELAY",
    "+message.type=TRANSACTION", "+message.type=MIXED",   "+message.type=UNSPECIFIED",
    "+queue.type=SimpleCQ",      "+cleanup.policy=DELETE"};

nlohmann::json attributes_of(const TopicConfig& topic) {
  const auto kept = topic.kept.find("attributes");
  const auto json = kept == topic.kept.end() ? std::nullopt : read_json(kept->second);
  return json && json->is_object() ? *json : nlohmann::json::object();
}

}  // namespace

std::expected<std::string, std::string> altered_attributes(const TopicConfig* topic,
                                                           std::string_view request) {
  nlohmann::json attributes = topic == nullptr ? nlohmann::json::object() : attributes_of(*topic);
  for (const auto part : std::views::split(request, ',')) {
    const std::string_view change(part.begin(), part.end());
    if (change == "-message.type") {
      if (attributes.erase("message.type") == 0)
        return std::unexpected("the topic has no message.type");
      continue;
    }
    if (std::ranges::count(kSupportedAttributes, change) == 0) {
      return std::unexpected(
          "unsupported attribute; use message.type (NORMAL, FIFO, DELAY, TRANSACTION, MIXED or "
          "UNSPECIFIED), queue.type=SimpleCQ or cleanup.policy=DELETE");
    }
    const std::size_t equals = change.find('=');
    const std::string name(change.substr(1, equals - 1));
    if (topic != nullptr && name != "message.type")
      return std::unexpected(name + " can be set only for a new topic");
    attributes[name] = change.substr(equals + 1);
  }
  return attributes.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

// The slave iterates over a ConcurrentHashMap, which doubles when it is three quarters full. The
// order within one bucket depends on the map's history, so its other topics count as lost too.
bool drop_from_first_attribute(std::vector<TopicConfig>& topics) {
  const std::size_t buckets = std::max<std::size_t>(16, std::bit_ceil(topics.size() * 4 / 3 + 1));
  const auto bucket_of = [buckets](const TopicConfig& topic) {
    const auto hash = static_cast<std::uint32_t>(java_string_hash(topic.topic));
    return (hash ^ (hash >> 16)) % buckets;
  };
  std::size_t first = buckets;
  for (const TopicConfig& topic : topics) {
    if (!attributes_of(topic).empty()) first = std::min(first, bucket_of(topic));
  }
  return std::erase_if(topics,
                       [&](const TopicConfig& topic) { return bucket_of(topic) >= first; }) > 0;
}

}  // namespace drydock
