// topics: the topics that exist before the load, and the broker groups that carry them.
#include <fmt/format.h>

#include <algorithm>
#include <numeric>

#include "engine/broker/tables/system_topics.hpp"
#include "engine/broker/tables/topic_attributes.hpp"
#include "engine/broker/tables/topics.hpp"
#include "scenarios/src/drill/did_you_mean.hpp"
#include "scenarios/src/loader/sections.hpp"

namespace drydock::scenarios {
namespace {

std::vector<std::int32_t> read_topic_groups(const JsonAt& list, const Drill& drill) {
  std::vector<std::int32_t> numbers;
  list.each_item([&](const JsonAt& json) {
    const std::string name = json.text();
    const auto group = std::ranges::find(drill.groups, name);
    if (group == drill.groups.end()) {
      json.refuse(no_such("broker group", name, {drill.groups.begin(), drill.groups.end()}),
                  {kBrokerNames, kBrokerRoles, "/topology/brokers/*/group"});
    }
    const auto number = static_cast<std::int32_t>(group - drill.groups.begin());
    if (std::ranges::count(numbers, number) > 0) json.refuse("is listed twice; remove one");
    numbers.push_back(number);
  });
  return numbers;
}

std::string read_topic_attributes(const JsonAt& object) {
  if (!object.is_object()) object.refuse(R"(must be an object such as {"message.type": "FIFO"})");
  std::string request;
  object.each_member([&request](const std::string& name, const JsonAt& value) {
    std::string change = "+" + name + "=" + value.text();
    std::ranges::replace(change, ',', ' ');  // A comma would begin another change.
    if (const auto altered = altered_attributes(nullptr, change); !altered)
      value.refuse(altered.error());
    request += (request.empty() ? "" : ",") + change;
  });
  return request;
}

// A producer that names its broker gets no route, so it uses its own number of queues.
void check_direct_producers(const JsonAt& json, const TopicSpec& topic, const Drill& drill) {
  for (const ProducerSpec& producer : drill.producers) {
    const BrokerSpec* const broker = find_broker(drill, producer.broker);
    if (producer.topic != topic.name || broker == nullptr || producer.queues <= topic.queues ||
        std::ranges::count(topic.groups, broker->group) == 0) {
      continue;
    }
    json.report(fmt::format(
        "has fewer queues than the {} to which producer '{}' sends; set its queues to {}",
        producer.queues, producer.name, topic.queues));
  }
}

TopicSpec read_declared_topic(const std::string& name, const JsonAt& json, const Drill& drill) {
  if (!topic_name_allowed(name)) {
    json.report("a topic's name must be 1 to 127 letters, digits, %, |, - and _; rename it");
  } else if (topic_reserved(name)) {
    json.report("'" + name + "' is a system topic; choose another name");
  }
  TopicSpec topic{.name = name};
  topic.groups.resize(drill.groups.size());
  std::iota(topic.groups.begin(), topic.groups.end(), 0);
  json.attempt([&] {
    json.allow_only({"queues", "groups", "attributes"});
    json.read("attributes", topic.attributes, read_topic_attributes);
    json.read("queues", topic.queues, &JsonAt::count, 1, faults::kTopicQueuesMax);
    json.read("groups", topic.groups, read_topic_groups, drill);
    check_direct_producers(json, topic, drill);
  });
  return topic;
}

}  // namespace

void read_topics(const JsonAt& topics, Drill& drill) {
  if (!topics.is_object()) topics.refuse(R"(must be an object of topics: {"NAME": {"queues": 8}})");
  topics.each_member([&drill](const std::string& name, const JsonAt& json) {
    drill.topics.push_back(read_declared_topic(name, json, drill));
  });
  if (drill.brokers.empty())
    topics.report("needs a broker; add one to the topology", {kBrokerNames});
}

}  // namespace drydock::scenarios
