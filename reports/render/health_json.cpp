#include "reports/render/health_json.hpp"

#include <algorithm>

namespace drydock::reports {

nlohmann::json health_json(const Health& health) {
  nlohmann::json failed = nlohmann::json::array();
  for (const FailedSends& sends : health.failed_sends) {
    failed.push_back({{"status", sends.status},
                      {"what", sends.what},
                      {"remark", sends.remark},
                      {"count", sends.count},
                      {"first_ns", sends.first_ns},
                      {"last_ns", sends.last_ns},
                      {"first_ns_by_topic", sends.first_ns_by_topic},
                      {"through_proxy", sends.through_proxy}});
  }
  nlohmann::json troubles = nlohmann::json::array();
  for (const Trouble& trouble : health.troubles) {
    troubles.push_back({{"kind", kTroubleNames.at(static_cast<std::size_t>(trouble.kind))},
                        {"broker", trouble.broker},
                        {"detail", trouble.detail},
                        {"first_ns", trouble.first_ns},
                        {"count", trouble.count}});
  }
  const ConsumerWait& wait = health.consumer_wait;
  return {{"failed_sends", failed},
          {"troubles", troubles},
          {"disk_used_percent", health.disk_used_percent},
          {"duplicates_ns", health.duplicates_ns},
          {"slaves_joined_ns", health.slaves_joined_ns},
          {"route_changes", health.route_changes},
          {"route_removals", health.route_removals},
          {"route_unwritable_ns", health.route_unwritable_ns},
          {"idle_ns", health.idle_ns},
          {"early_outage_ns", health.early_outage_ns},
          {"waits_for_slave", health.waits_for_slave},
          {"first_exception", health.first_exception},
          {"sign_lines", health.sign_lines},
          {"phases",
           {{"inject_ns", health.phases.inject_ns},
            {"hold_ns", health.phases.hold_ns},
            {"heal_ns", health.phases.heal_ns},
            {"settle_ns", health.phases.settle_ns}}},
          {"degradation",
           {{"failing_ns", health.degradation.failing_ns},
            {"sends", health.degradation.sends},
            {"failed", health.degradation.failed},
            {"slow_ns", health.degradation.slow_ns},
            {"slow_percent", health.degradation.slow_percent},
            {"slow_send_ns", health.degradation.slow_send_ns}}},
          {"consumer_wait",
           {{"consumer", wait.consumer},
            {"began_ns", wait.began_ns},
            {"length_ns", wait.length_ns},
            {"messages", wait.messages},
            {"unreadable_slave", wait.unreadable_slave}}}};
}

Health health_from(const nlohmann::json& json) {
  Health health;
  for (const nlohmann::json& sends : json.at("failed_sends")) {
    health.failed_sends.push_back({sends.at("status"), sends.at("what"), sends.at("remark"),
                                   sends.at("count"), sends.at("first_ns"), sends.at("last_ns")});
    // Results of earlier versions lack these fields.
    FailedSends& read = health.failed_sends.back();
    read.first_ns_by_topic = sends.value("first_ns_by_topic", read.first_ns_by_topic);
    read.through_proxy = sends.value("through_proxy", false);
  }
  for (const nlohmann::json& trouble : json.at("troubles")) {
    const auto kind = std::ranges::find(kTroubleNames, trouble.at("kind").get<std::string>());
    health.troubles.push_back({static_cast<TroubleKind>(kind - kTroubleNames.begin()),
                               trouble.at("broker"), trouble.at("detail"), trouble.at("first_ns"),
                               trouble.at("count")});
  }
  json.at("disk_used_percent").get_to(health.disk_used_percent);
  health.duplicates_ns = json.at("duplicates_ns");
  health.slaves_joined_ns = json.at("slaves_joined_ns");
  health.route_changes = json.at("route_changes");
  health.route_removals = json.at("route_removals");
  health.route_unwritable_ns = json.at("route_unwritable_ns");
  // Results of earlier versions lack the remaining fields.
  health.idle_ns = json.value("idle_ns", std::int64_t{0});
  health.early_outage_ns = json.value("early_outage_ns", std::int64_t{0});
  health.waits_for_slave = json.value("waits_for_slave", true);
  health.first_exception = json.value("first_exception", "");
  health.sign_lines = json.value("sign_lines", health.sign_lines);
  if (const auto found = json.find("phases"); found != json.end()) {
    health.phases = {found->at("inject_ns"), found->at("hold_ns"), found->at("heal_ns"),
                     found->at("settle_ns")};
  }
  if (const auto wait = json.find("consumer_wait"); wait != json.end()) {
    health.consumer_wait = {wait->at("consumer"), wait->at("began_ns"), wait->at("length_ns"),
                            wait->at("messages"), wait->at("unreadable_slave")};
  }
  if (const auto found = json.find("degradation"); found != json.end()) {
    health.degradation = {found->at("failing_ns"),   found->at("sends"),
                          found->at("failed"),       found->at("slow_ns"),
                          found->at("slow_percent"), found->value("slow_send_ns", std::int64_t{0})};
  }
  return health;
}

nlohmann::json copies_json(const std::vector<CopyAudit>& copies) {
  nlohmann::json list = nlohmann::json::array();
  for (const CopyAudit& copy : copies) {
    list.push_back({{"broker", copy.broker},
                    {"state", kCopyStateNames.at(static_cast<std::size_t>(copy.state))},
                    {"leads", copy.leads},
                    {"compared", copy.compared},
                    {"missing", copy.missing},
                    {"unqueued", copy.unqueued},
                    {"uncopied", copy.uncopied},
                    {"detail", copy.detail}});
    if (copy.state_file) list.back()["state_file"] = true;
  }
  return list;
}

std::vector<CopyAudit> copies_from(const nlohmann::json& json) {
  std::vector<CopyAudit> copies;
  for (const nlohmann::json& copy : json) {
    const auto state = std::ranges::find(kCopyStateNames, copy.at("state").get<std::string>());
    copies.push_back({copy.at("broker"), static_cast<CopyState>(state - kCopyStateNames.begin()),
                      copy.at("leads"), copy.at("compared"), copy.at("missing"),
                      copy.at("unqueued"), copy.at("uncopied"), copy.at("detail"),
                      copy.value("state_file", false)});
  }
  return copies;
}

}  // namespace drydock::reports
