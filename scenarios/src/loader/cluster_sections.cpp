// conf, behaviour, load: what the programs of the cluster are told.
#include <algorithm>

#include "engine/broker/tables/topics.hpp"
#include "engine/types/behaviour.hpp"
#include "engine/types/seeded_bugs.hpp"
#include "scenarios/src/drill/conf_key.hpp"
#include "scenarios/src/drill/did_you_mean.hpp"
#include "scenarios/src/drill/other_releases.hpp"
#include "scenarios/src/drill/word.hpp"
#include "scenarios/src/ha/registry.hpp"
#include "scenarios/src/loader/load_options.hpp"
#include "scenarios/src/loader/proxies_section.hpp"
#include "scenarios/src/loader/sections.hpp"

namespace drydock::scenarios {
namespace {

// Reads the broker of a client that asks no name server. `why_no_slave` completes the message.
std::string read_direct_broker(const JsonAt& json, const Drill& drill, const char* why_no_slave) {
  std::string name = json.name();
  const BrokerSpec* const broker = find_broker(drill, name);
  if (broker == nullptr)
    json.refuse(no_such("broker", name, names_of(drill.brokers)), {kBrokerNames});
  if (broker->role != "master") {
    json.refuse(std::string("must be the master, because ") + why_no_slave, {kBrokerRoles});
  }
  return name;
}

// Empty: it asks the name servers.
std::string read_broker_of(const JsonAt& client, const Drill& drill, const char* why_no_slave) {
  std::string broker;
  client.read("broker", broker, read_direct_broker, drill, why_no_slave);
  if (!client.has("broker") && drill.name_servers.empty() && !drill.brokers.empty()) {
    client.report("cannot find a broker; set broker, or add /topology/name_servers",
                  {"/topology/brokers", kNameServerNames});
  }
  return broker;
}

std::string read_topic(const JsonAt& json) {
  std::string topic = json.name();
  if (!topic_name_allowed(topic))
    json.refuse("must have at most 127 characters, the broker's limit");
  if (topic_reserved(topic)) {
    json.refuse("'" + topic + "' is a system topic, to which clients cannot send; choose another");
  }
  return topic;
}

// A consumer of a topic that nobody sends to would wait for nothing, and no report would show it.
std::string read_consumed_topic(const JsonAt& json, const Drill& drill) {
  std::string topic = json.any_text();
  if (std::ranges::find(drill.producers, topic, &ProducerSpec::topic) == drill.producers.end()) {
    std::vector<std::string_view> topics;
    for (const ProducerSpec& producer : drill.producers) topics.push_back(producer.topic);
    const std::string nearest = did_you_mean(topic, topics);
    json.refuse("no producer sends to the topic '" + topic + "'" +
                    (nearest.empty() ? "; use a producer's topic" : nearest),
                {"/load/producers/*/topic"});
  }
  return json.name();
}

InventorySpec read_inventory(const JsonAt& json) {
  json.allow_only({"idempotence", "statement"});
  constexpr std::array<Word<Idempotence>, 3> kWords{
      {{"skip-started", Idempotence::skip_started},
       {"skip-succeeded", Idempotence::skip_succeeded},
       {"one-transaction", Idempotence::one_transaction}}};
  InventorySpec inventory;
  json.require("idempotence", inventory.idempotence, one_of(kWords));
  if (json.require("statement", inventory.statement, &JsonAt::duration) &&
      inventory.statement == Duration()) {
    json.at("statement").report("must be more than 0, so that a fault can fall between statements");
  }
  return inventory;
}

std::string read_consumer_group(const JsonAt& json) {
  std::string group = json.name();
  if (!topic_name_allowed(retry_topic_of(group))) {
    json.refuse("must have at most 120 characters, so that the group can have a retry topic");
  }
  return group;
}

ConsumerStart read_consumer_start(const JsonAt& json) {
  const std::string text = json.text();
  if (!text.empty() && text.front() >= '0' && text.front() <= '9') {
    return {ConsumerStart::At::time, json.duration()};
  }
  const std::string word = read_choice(
      json, {"first", "last"}, R"(, or a time since the start of the load, such as "30 s")");
  return {word == "first" ? ConsumerStart::At::first : ConsumerStart::At::last, Duration()};
}

std::string client_of(const JsonAt& json, const Drill& drill, bool needs_java) {
  std::string client = drill.clients;
  if (json.read("client", client, read_client) && needs_java && client == kOwnClient)
    json.at("client").report(
        "only RocketMQ's client has pops, timed messages, keys, tags, broadcasts and proxies; "
        "remove this key");
  return needs_java && !asks_for_java(client) ? kServersClient : client;
}

bool asks_for_proxy(const JsonAt& json) {
  return json.has("proxy") && json.at("proxy").any_text() == "true";
}

// A consumer that no tag of its topic matches would wait for nothing.
std::vector<std::string> read_tags(const JsonAt& json, const Drill& drill,
                                   const ConsumerSpec& consumer) {
  if (!json.is_array() || json.items().empty()) json.refuse(R"(must be a list such as ["paid"])");
  std::vector<std::string> tags;
  json.each_item([&](const JsonAt& item) {
    tags.push_back(item.name());
    const auto sends_it = [&](const ProducerSpec& producer) {
      return producer.topic == consumer.topic && producer.tag == tags.back();
    };
    if (std::ranges::none_of(drill.producers, sends_it))
      item.refuse("no producer of its topic has this tag; set a producer's \"tag\"",
                  {"/load/producers/*/tag", "/load/*/*/topic"});
  });
  return tags;
}

void read_consumer(const JsonAt& json, const Drill& drill, ConsumerSpec& consumer) {
  json.allow_only({"host", "broker", "topic", "batch", "after", "pause", "ordered", "inventory",
                   "group", "from", "fails", "pop", "client", "proxy", "broadcast", "tags"});
  consumer.group = consumer.name;
  consumer.rebalances = json.read("group", consumer.group, read_consumer_group);
  json.read("from", consumer.from, read_consumer_start);
  json.require("host", consumer.host, read_host_name, drill);
  json.read("topic", consumer.topic, read_consumed_topic, drill);
  json.read("batch", consumer.batch, &JsonAt::count, 1, 1'024);
  json.read("after", consumer.after, &JsonAt::duration);
  json.read("ordered", consumer.ordered, &JsonAt::boolean);
  json.read("pause", consumer.pause, &JsonAt::duration);
  json.read("inventory", consumer.inventory, read_inventory);
  read_consumer_failures(json, consumer);
  read_consumer_pop(json, consumer);
  json.read("tags", consumer.tags, read_tags, drill, consumer);
  if (json.read("broadcast", consumer.broadcast, &JsonAt::boolean) && consumer.broadcast &&
      consumer.pop)
    json.at("broadcast").report("cannot be combined with pop; remove one key");
  consumer.client = client_of(
      json, drill, consumer.pop || consumer.broadcast || json.has("tags") || asks_for_proxy(json));
  read_proxy_use(json, drill, consumer);
  if (consumer.pop && consumer.client.starts_with("4."))
    json.at("pop").report(
        "a client of RocketMQ 4 cannot pop; give this consumer a later \"client\"");
  consumer.broker =
      read_broker_of(json, drill, "reading directly from a slave is not supported yet");
  if (json.has("topic")) return;
  json.report("'topic' is missing; add the topic of one of the producers",
              {"/load/producers/*/topic"});
}

void read_producer(const JsonAt& json, const Drill& drill, ProducerSpec& producer) {
  json.allow_only({"host",
                   "broker",
                   "topic",
                   "queues",
                   "body",
                   "rate",
                   "in_flight",
                   "timeout",
                   "retries",
                   "wait_store_ok",
                   "latency_fault_tolerance",
                   "messages",
                   "burst",
                   "attempt_timeout",
                   "resend",
                   "delay",
                   "delay_level",
                   "transaction",
                   "route_poll",
                   "thin",
                   "retry_not_stored",
                   "client",
                   "proxy",
                   "keys",
                   "tag"});
  json.require("host", producer.host, read_host_name, drill);
  json.require("topic", producer.topic, read_topic);
  json.require("queues", producer.queues, &JsonAt::count, 1, 1'024);
  read_bodies(json, producer);
  json.read("rate", producer.rate_per_second, &JsonAt::rate_per_second);
  json.require("in_flight", producer.in_flight, &JsonAt::count, 1, 65'535);
  json.require("timeout", producer.timeout, &JsonAt::duration_from, Duration::ms(1));
  json.require("retries", producer.retries, &JsonAt::count, 0, 100);
  json.read("wait_store_ok", producer.wait_store_ok, &JsonAt::boolean);
  json.read("retry_not_stored", producer.retry_not_stored, &JsonAt::boolean);
  json.read("latency_fault_tolerance", producer.latency_fault_tolerance, &JsonAt::boolean);
  json.read("route_poll", producer.route_poll, &JsonAt::duration_from, Duration::s(1));
  producer.broker = read_broker_of(json, drill, "a slave accepts no sends");
  read_producer_options(json, producer);
  json.read("tag", producer.tag, &JsonAt::name);
  if (json.read("keys", producer.keys, &JsonAt::count, 1, 1'000'000) &&
      (producer.transaction || producer.delay || producer.delay_level > 0))
    json.at("keys").report("cannot be combined with a delay or a transaction; remove one key");
  producer.client = client_of(
      json, drill, producer.delay || json.has("keys") || json.has("tag") || asks_for_proxy(json));
  read_proxy_use(json, drill, producer);
  if (producer.latency_fault_tolerance && !producer.broker.empty()) {
    json.at("latency_fault_tolerance")
        .report("needs a route from name servers; add them, and do not set broker",
                {kNameServerNames});
  }
}

void read_producers(const JsonAt& producers, Drill& drill) {
  producers.each_member([&drill](const std::string& name, const JsonAt& json) {
    read_producer(json, drill, drill.producers.emplace_back(ProducerSpec{.name = name}));
  });
  if (drill.producers.empty()) producers.refuse("is empty; add a producer");
  // Each slot takes almost 1 KiB in a run, whether or not it is used.
  constexpr std::int64_t kInFlightMax = 500'000;
  std::int64_t in_flight = 0;
  for (const ProducerSpec& producer : drill.producers) in_flight += producer.in_flight;
  if (in_flight > kInFlightMax) {
    producers.report(fmt::format(
        "has more than {} sends in flight, which is the limit; lower in_flight", kInFlightMax));
  }
}

// Checks a member of a consumer group against the group's first member.
void check_group_member(const JsonAt& json, const ConsumerSpec& member, const ConsumerSpec& first) {
  if (!member.broker.empty()) {
    json.report(
        "is in a consumer group, which needs a route from name servers; add "
        "/topology/name_servers, and do not set broker",
        {kNameServerNames});
  }
  const auto demand_same = [&](bool same, const char* key) {
    if (same) return;
    json.report(
        fmt::format(
            "'{}' differs from that of '{}'; give all members of the group '{}' the same value",
            key, first.name, member.group),
        {fmt::format("/load/consumers/*/{}", key)});
  };
  // Drydock's consumer takes its group for one with a single subscription.
  if (!asks_for_java(member.client) || !asks_for_java(first.client))
    demand_same(member.topic == first.topic, "topic");
  demand_same(member.broadcast == first.broadcast, "broadcast");
  demand_same(is_grpc(member.client) == is_grpc(first.client), "client");
  demand_same(member.ordered == first.ordered, "ordered");
  demand_same(member.pop == first.pop, "pop");
  demand_same(member.from == first.from, "from");
  const auto idempotence = [](const ConsumerSpec& consumer) {
    return consumer.inventory ? std::optional(consumer.inventory->idempotence) : std::nullopt;
  };
  demand_same(idempotence(member) == idempotence(first), "inventory");
}

void read_consumers(const JsonAt& consumers, Drill& drill) {
  consumers.each_member([&drill](const std::string& name, const JsonAt& json) {
    read_consumer(json, drill, drill.consumers.emplace_back(ConsumerSpec{.name = name}));
  });
  for (ConsumerSpec& consumer : drill.consumers) {
    // A consumer without the key is a member too if another one names it as its group.
    if (std::ranges::count(drill.consumers, consumer.group, &ConsumerSpec::group) > 1) {
      consumer.rebalances = true;
    }
    consumer.reads_retries = std::ranges::any_of(drill.consumers, [&](const ConsumerSpec& member) {
      return member.group == consumer.group && member.fails && !consumer.ordered;
    });
    if (!consumer.rebalances) continue;
    check_group_member(consumers.at(consumer.name), consumer,
                       *std::ranges::find(drill.consumers, consumer.group, &ConsumerSpec::group));
    if (consumer.broadcast) consumer.rebalances = false;
  }
}

std::optional<BuggifySite> buggify_site_named(const std::string& name) {
  for (int i = 0; i < static_cast<int>(BuggifySite::count_); ++i) {
    const auto site = static_cast<BuggifySite>(i);
    if (name == drydock::name_of(site)) return site;
  }
  return std::nullopt;
}

void read_buggify(const JsonAt& sites, BehaviourSpec& behaviour) {
  sites.each_member([&behaviour](const std::string& name, const JsonAt& json) {
    const auto site = buggify_site_named(name);
    if (!site) {
      json.refuse("unknown buggify site; see 'drydock list'" + did_you_mean<BuggifySite>(name));
    }
    behaviour.buggify[*site] = json.percent();
    if (behaviour.buggify[*site] == 0) json.refuse("must be at least 1%");
  });
}

std::string read_preset(const JsonAt& json) {
  if (Behaviour::preset(json.text())) return json.text();
  const auto presets = Behaviour::preset_names();
  return read_choice(json, {presets.begin(), presets.end()});
}

void read_bugs(const JsonAt& bugs, Drill& drill) {
  bugs.each_item([&drill](const JsonAt& bug) {
    const std::optional<SeededBug> known = seeded_bug_named(bug.text());
    if (!known) {
      bug.refuse("unknown seeded bug; see 'drydock list bugs'" +
                 did_you_mean<SeededBug>(bug.text()));
    }
    for (const HaMode* const mode : ha_modes()) {
      if (mode == drill.ha || mode == drill.platform || !mode->owns_bug(*known)) continue;
      bug.refuse(fmt::format("this bug needs a {} broker; add {}, or remove it", mode->name(),
                             mode->section().empty() ? mode->selector_text() : mode->section()),
                 {kBrokerMembers});
    }
    if (!drill.moving_programs.empty() && !drill.ha->owns_bug(*known))
      bug.refuse("is a bug of the broker, and this drill has none; remove it", {kBrokerNames});
    drill.behaviour.bugs.push_back(bug.text());
  });
}

constexpr const char* kOnlyWithBrokers =
    "has no effect without brokers; add /topology/brokers, or remove it";

void read_switches(const JsonAt& set, Drill& drill) {
  set.each_member([&drill](const std::string& name, const JsonAt& json) {
    if (!behaviour_switch_named(name)) {
      json.refuse("unknown switch; see 'drydock list behaviours'" +
                  did_you_mean<BehaviourSwitch>(name));
    }
    drill.behaviour.set.emplace_back(name, read_choice(json, {"faithful", "hardened"}));
    const bool of_jvm = name.starts_with("jvm.");
    if (!of_jvm && drill.brokers.empty()) json.refuse(kOnlyWithBrokers, {kBrokerNames});
  });
}

}  // namespace

std::string read_conf_value(const JsonAt& json, const std::string& key) {
  const std::string why = why_unknown(key);
  if (!why.empty()) json.refuse(why);
  return json.scalar();
}

void read_conf(const JsonAt& conf, Drill& drill) {
  conf.each_member([&drill](const std::string& name, const JsonAt& keys) {
    if (!keys.is_object()) {
      keys.refuse(R"(must be an object; write conf as {"BROKER": {"KEY": VALUE}})");
    }
    std::vector<std::pair<std::string, std::string>> set;
    keys.each_member([&set](const std::string& key, const JsonAt& value) {
      set.emplace_back(key, read_conf_value(value, key));
    });
    const auto broker = std::ranges::find(drill.brokers, name, &BrokerSpec::name);
    if (broker == drill.brokers.end()) {
      keys.refuse(no_such("broker", name, names_of(drill.brokers)), {kBrokerNames});
    }
    broker->set = std::move(set);
  });
}

void read_behaviour(const JsonAt& behaviour, Drill& drill) {
  behaviour.allow_only({"preset", "set", "bugs", "buggify"});
  if (behaviour.has("bugs") && drill.movable().empty())
    behaviour.at("bugs").report(kOnlyWithBrokers, {kBrokerNames});
  if (behaviour.has("buggify") && drill.brokers.empty())
    behaviour.at("buggify").report(kOnlyWithBrokers, {kBrokerNames});
  behaviour.read("preset", drill.behaviour.preset, read_preset);
  behaviour.with("bugs", read_bugs, drill);
  behaviour.with("buggify", read_buggify, drill.behaviour);
  behaviour.with("set", read_switches, drill);
}

void read_load(const JsonAt& load, Drill& drill, bool has_programs) {
  load.allow_only({"producers", "consumers", "writers", "readers", "standbys"});
  for (const char* key : {"producers", "consumers"}) {
    if (drill.brokers.empty() && load.has(key))
      load.at(key).report(kOnlyWithBrokers, {kBrokerNames});
  }
  for (const char* key : {"writers", "standbys"}) {
    if (drill.brokers.empty() || !load.has(key)) continue;
    load.at(key).report("is not supported together with brokers yet; remove it");
  }
  for (const HaMode* const mode : ha_modes()) mode->check_load(load, drill);
  load.with("producers", read_producers, drill);
  load.with("consumers", read_consumers, drill);
  read_bare_programs(load, drill);
  if (has_programs && load.has("writers"))
    load.at("writers").report("is not supported together with programs; remove it");
  if (has_programs && load.keys().empty()) return;
  if (drill.brokers.empty() && drill.writers.empty()) {
    load.report("must have writers, because the topology has no brokers", {kBrokerNames});
  }
  if (!drill.brokers.empty() && drill.producers.empty())
    load.report("'producers' is missing; add it");
}

}  // namespace drydock::scenarios
