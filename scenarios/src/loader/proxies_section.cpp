#include "scenarios/src/loader/proxies_section.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

#include "scenarios/src/drill/real_only.hpp"
#include "scenarios/src/drill/word.hpp"
#include "scenarios/src/loader/sections.hpp"

namespace drydock::scenarios {
namespace {

void read_proxy_key(const std::string& key, const JsonAt& json, ProxiesSpec& spec) {
  switch (use_of_proxy_key(key, json.scalar())) {
    case ProxyKeyUse::passed: spec.conf[key] = json.scalar(); return;
    case ProxyKeyUse::replaced:
      json.refuse(
          "a drill chooses its mode, addresses, paths and accounts itself; remove this key");
    case ProxyKeyUse::withheld:
      json.refuse("must be a number, true or false; Drydock passes no unknown text to a proxy");
  }
}

void read_proxy_host(const JsonAt& json, const Drill& drill, ProxiesSpec& spec) {
  const std::string host = read_host_name(json, drill);
  if (std::ranges::count(spec.members, host, &ProxiesSpec::Member::host) > 0)
    json.refuse("occurs twice; remove one");
  const std::string name = fmt::format("proxy-{}", spec.members.size() + 1);
  if (!host_named(drill, name).empty())
    json.refuse("its proxy is called '" + name + "'; rename what else has that name");
  spec.members.push_back({name, host});
}

// Returns true if the client uses the proxies.
bool read_way(const JsonAt& json, const Drill& drill, const std::string& client) {
  bool through_proxy = is_grpc(client);
  if (json.read("proxy", through_proxy, &JsonAt::boolean) && !through_proxy && is_grpc(client))
    json.at("proxy").report("the gRPC client always needs a proxy; remove this key");
  if (!through_proxy) return false;
  if (!drill.proxies)
    json.report(R"(needs a proxy; add "proxies": {} to the topology)", {"/topology/proxies"});
  if (json.has("broker") && !drill.name_servers.empty())
    json.at("broker").report("a proxy chooses the broker itself; remove this key");
  return true;
}

void refuse_keys(const JsonAt& json, const Names& keys, const char* why) {
  for (const std::string_view key : keys) {
    if (json.has(std::string(key))) json.at(std::string(key)).report(why);
  }
}

// Source: ReceiveMessageActivity.receiveMessage, and the default in ProxyConfig.
void check_invisible_time(const JsonAt& json, const Drill& drill, const ConsumerSpec& consumer) {
  constexpr const char* kKey = "minInvisibleTimeMillsForRecv";
  if (!consumer.pop || !drill.proxies) return;
  const auto given = drill.proxies->conf.find(kKey);
  const std::int64_t least_ms = given == drill.proxies->conf.end()
                                    ? 10'000
                                    : std::strtoll(given->second.c_str(), nullptr, 10);
  if (consumer.pop->invisible.count_ms() < least_ms)
    json.at("pop").report(fmt::format(
        "the proxy refuses an invisible time below {} ms; raise it, or lower the proxy's {}",
        least_ms, kKey));
}

constexpr const char* kNotInGrpc = "the gRPC client has no such setting; remove this key";

}  // namespace

void fill_proxy_defaults(Json& topology) {
  if (!topology.contains("proxies") || !topology["proxies"].is_object()) return;
  Json& section = topology["proxies"];
  Json& hosts = topology["hosts"];
  if (section.value("mode", Json()) == "local") return;
  const Json count = section.value("count", Json(1));
  if (!section.contains("hosts") && count.is_number_integer() && count >= 1 &&
      count <= kProxiesMax) {
    section.erase("count");
    for (int i = 1; i <= count; ++i) {
      section["hosts"].push_back(fmt::format("proxy-{}-host", i));
      hosts.emplace(section["hosts"].back().get<std::string>(), Json::object());
    }
  }
  // A proxy writes its test certificate to /tmp.
  for (const Json& name : section.value("hosts", Json())) {
    if (name.is_string() && hosts.value(name.get<std::string>(), Json()).is_object())
      hosts[name.get<std::string>()].emplace("disk", Json::object());
  }
}

void read_proxies(const JsonAt& json, Drill& drill) {
  ProxiesSpec spec;
  drill.proxies = spec;
  json.allow_only({"mode", "count", "hosts", "conf"});
  if (drill.name_servers.empty() || drill.brokers.empty())
    json.refuse("a proxy needs brokers and name servers; add them to the topology",
                {kBrokerNames, kNameServerNames});
  json.read("mode", spec.local,
            [](const JsonAt& mode) { return read_choice(mode, {"cluster", "local"}) == "local"; });
  json.with("conf", [&spec](const JsonAt& conf) {
    conf.each_member(
        [&spec](const std::string& key, const JsonAt& value) { read_proxy_key(key, value, spec); });
  });
  if (spec.local) {
    refuse_keys(json, {"count", "hosts"},
                "in local mode, each broker has a proxy; remove this key");
  } else if (json.has("count")) {
    json.at("count").count(1, kProxiesMax);
    json.at("count").refuse("cannot be combined with hosts; remove one of them");
  } else {
    json.at("hosts").each_item([&](const JsonAt& host) { read_proxy_host(host, drill, spec); });
    if (spec.members.empty() || std::ssize(spec.members) > kProxiesMax)
      json.at("hosts").report(fmt::format("must have 1 to {} hosts", kProxiesMax), {"hosts/*"});
  }
  drill.proxies = std::move(spec);
}

void read_proxy_use(const JsonAt& json, const Drill& drill, ProducerSpec& producer) {
  producer.through_proxy = read_way(json, drill, producer.client);
  const auto has_other_type = [&producer](const ProducerSpec& other) {
    return other.through_proxy && other.topic == producer.topic &&
           message_type_of(other) != message_type_of(producer);
  };
  const auto topic = std::ranges::find(drill.topics, producer.topic, &TopicSpec::name);
  const bool checked = drill.proxies &&
                       !drill.proxies->conf.contains("enableTopicMessageTypeCheck") &&
                       (topic == drill.topics.end() || !topic->attributes.contains("message.type"));
  if (producer.through_proxy && checked && std::ranges::any_of(drill.producers, has_other_type))
    json.report(
        "a proxy accepts one type of message for each topic; give this producer its own topic",
        {"/load/producers/*"});
  if (!is_grpc(producer.client)) return;
  refuse_keys(json, {"wait_store_ok", "latency_fault_tolerance", "retry_not_stored", "route_poll"},
              kNotInGrpc);
  refuse_keys(json, {"delay_level"}, "the gRPC client has no delay levels; use delay instead");
}

void read_proxy_use(const JsonAt& json, const Drill& drill, ConsumerSpec& consumer) {
  consumer.through_proxy = read_way(json, drill, consumer.client);
  if (!consumer.through_proxy) return;
  if (consumer.from != ConsumerStart())
    json.at("from").report(
        "a consumer behind a proxy starts at the first message; remove this key");
  if (!is_grpc(consumer.client))
    return refuse_keys(json, {"pop"}, R"(through a proxy, only gRPC pops; set "client": "grpc")");
  if (consumer.broadcast) json.at("broadcast").report(kNotInGrpc);
  check_invisible_time(json, drill, consumer);
  if (!consumer.fails) return;
  refuse_keys(json.at("fails"), {"max_reconsume_times"}, kNotInGrpc);
  if (consumer.fails->times.value_or(INT32_MAX) > kGrpcRetriesMax)
    json.at("fails").report(fmt::format(
        "needs \"times\" of at most {} with the gRPC client, whose later retries take too long",
        kGrpcRetriesMax));
}

}  // namespace drydock::scenarios
