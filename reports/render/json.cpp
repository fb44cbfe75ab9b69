#include "reports/render/json.hpp"

#include <nlohmann/json.hpp>
#include <stdexcept>

#include "engine/types/file_format.hpp"
#include "reports/diagnosis/diagnosis.hpp"
#include "reports/expect/metrics.hpp"
#include "reports/loss/harm_causes.hpp"
#include "reports/render/advice_json.hpp"
#include "reports/render/advice_words.hpp"
#include "reports/render/application.hpp"
#include "reports/render/deferred.hpp"
#include "reports/render/failover.hpp"
#include "reports/render/groups.hpp"
#include "reports/render/health_json.hpp"
#include "reports/render/jar_table.hpp"
#include "reports/render/judgement_json.hpp"
#include "reports/render/monitoring.hpp"
#include "reports/render/operations_json.hpp"
#include "reports/render/upgrade_table.hpp"
#include "reports/verdict/risks.hpp"
#include "reports/verdict/summary.hpp"

namespace drydock::reports {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(KubernetesEvent, time_ns, reason, node, pod)

namespace {

using Json = nlohmann::json;

constexpr Verdict kVerdicts[] = {Verdict::pass,     Verdict::safety,       Verdict::slo,
                                 Verdict::liveness, Verdict::inconclusive, Verdict::harness};

Json optional_json(const std::optional<std::int64_t>& value) {
  return value ? Json(*value) : Json(nullptr);
}
std::optional<std::int64_t> optional_from(const Json& json) {
  if (json.is_null()) return std::nullopt;
  return json.get<std::int64_t>();
}

Verdict verdict_from(const std::string& name) {
  for (const Verdict verdict : kVerdicts) {
    if (name_of(verdict) == name) return verdict;
  }
  throw std::runtime_error("no such verdict: " + name);
}

Json json_of(const FaultFact& fault) {
  return {{"kind", fault.kind},
          {"target", fault.target},
          {"began_ns", fault.began_ns < 0 ? Json(nullptr) : Json(fault.began_ns)},
          {"ended_ns", fault.ended_ns < 0 ? Json(nullptr) : Json(fault.ended_ns)},
          {"breaks", fault.breaks},
          {"rto_fault_ns", optional_json(fault.rto_fault_ns)},
          {"rto_client_ns", optional_json(fault.rto_client_ns)},
          {"detail", fault.detail},
          {"file_system", fault.file_system}};
}
FaultFact fault_from(const Json& json) {
  return {json.at("kind"),
          json.at("target"),
          optional_from(json.at("began_ns")).value_or(-1),
          optional_from(json.at("ended_ns")).value_or(-1),
          json.at("breaks"),
          optional_from(json.at("rto_fault_ns")),
          json.at("detail"),
          json.at("file_system"),
          optional_from(json.at("rto_client_ns"))};
}

Json json_of(const StoreFacts& store) {
  return {{"fault_ns", store.fault_ns},         {"appended_to", store.appended_to},
          {"flushed_to", store.flushed_to},     {"last_flush_ns", store.last_flush_ns},
          {"recovered_to", store.recovered_to}, {"committed_to", store.committed_to}};
}
StoreFacts store_from(const Json& json) {
  return {json.at("fault_ns"),      json.at("appended_to"),  json.at("flushed_to"),
          json.at("last_flush_ns"), json.at("recovered_to"), json.at("committed_to")};
}

Json json_of(const ReplicaFacts& replica) {
  Json begins = Json::array();
  for (const MasterBegin& begin : replica.master_begins) {
    begins.push_back({{"at_ns", begin.at_ns}, {"end_of_log", begin.end_of_log}});
    if (begin.dispatched_ns >= 0) begins.back()["dispatched_ns"] = begin.dispatched_ns;
  }
  return {{"broker", replica.broker}, {"role", replica.role},   {"destroyed", replica.destroyed},
          {"host", replica.host},     {"read", replica.read},   {"store", json_of(replica.store)},
          {"group", replica.group},   {"master_begins", begins}};
}
ReplicaFacts replica_from(const Json& json) {
  ReplicaFacts replica{json.at("broker"),    json.at("role"), store_from(json.at("store")),
                       json.at("destroyed"), json.at("host"), json.at("read"),
                       json.at("group")};
  for (const Json& begin : json.at("master_begins")) {
    replica.master_begins.push_back({begin.at("at_ns"), begin.at("end_of_log"),
                                     begin.value("dispatched_ns", std::int64_t{-1})});
  }
  return replica;
}

CopyFate fate_from(const std::string& name) {
  for (std::size_t i = 0; i < static_cast<std::size_t>(CopyFate::count_); ++i) {
    if (name == name_of(static_cast<CopyFate>(i))) return static_cast<CopyFate>(i);
  }
  throw std::runtime_error("no fate of a copy: " + name);
}

CopyEnd end_from(const std::string& name) {
  for (std::size_t i = 0; i < static_cast<std::size_t>(CopyEnd::count_); ++i) {
    if (name == name_of(static_cast<CopyEnd>(i))) return static_cast<CopyEnd>(i);
  }
  throw std::runtime_error("no end of a copy: " + name);
}

// A number that is -1 if there is none.
Json number_json(std::int64_t number) { return number < 0 ? Json(nullptr) : Json(number); }

Json json_of(const CopyHistory& copy) {
  return {{"end", name_of(copy.end)},
          {"appended_ns", number_json(copy.appended_ns)},
          {"flushed_ns", number_json(copy.flushed_ns)},
          {"ended_ns", number_json(copy.ended_ns)},
          {"fault", number_json(copy.fault)}};
}
CopyHistory history_from(const Json& json) {
  return {end_from(json.at("end")), optional_from(json.at("appended_ns")).value_or(-1),
          optional_from(json.at("flushed_ns")).value_or(-1),
          optional_from(json.at("ended_ns")).value_or(-1),
          static_cast<std::int32_t>(optional_from(json.at("fault")).value_or(-1))};
}

Json json_of(const LostMessage& message) {
  Json copies = Json::array();
  for (const CopyFate fate : message.copies) copies.push_back(name_of(fate));
  Json histories = Json::array();
  for (const CopyHistory& copy : message.histories) histories.push_back(json_of(copy));
  return {{"key", message.key},
          {"physical_offset", message.physical_offset},
          {"acked_ns", message.acked_ns},
          {"behind_last_flush", message.behind_last_flush},
          {"copies", copies},
          {"histories", histories},
          {"last_copy_fault", number_json(message.last_copy_fault)},
          {"in_log_at", message.in_log_at},
          {"queue", message.queue},
          {"queue_offset", message.queue_offset},
          {"group", message.group}};
}
LostMessage lost_from(const Json& json) {
  LostMessage message;
  message.key = json.at("key");
  message.physical_offset = json.at("physical_offset");
  message.acked_ns = json.at("acked_ns");
  message.behind_last_flush = json.at("behind_last_flush");
  for (const Json& fate : json.at("copies")) message.copies.push_back(fate_from(fate));
  for (const Json& copy : json.at("histories")) message.histories.push_back(history_from(copy));
  message.last_copy_fault =
      static_cast<std::int32_t>(optional_from(json.at("last_copy_fault")).value_or(-1));
  message.in_log_at = json.at("in_log_at");
  message.queue = json.at("queue");
  message.queue_offset = json.at("queue_offset");
  message.group = json.value("group", 0);
  return message;
}

Json json_of(const LossReport& loss) {
  Json lost = Json::array();
  for (const LostMessage& message : loss.lost) lost.push_back(json_of(message));
  const auto of_store = [&loss](auto figure) { return loss.read ? Json(figure) : Json(nullptr); };
  return {{"read", loss.read},
          {"acked", loss.acked},
          {"lost", of_store(lost)},
          {"at_risk", of_store(loss.at_risk)},
          {"unknown_stored", of_store(loss.unknown_stored)},
          {"unknown_absent", of_store(loss.unknown_absent)},
          {"failed", loss.failed},
          {"failed_stored", of_store(loss.failed_stored)},
          {"expired", of_store(loss.expired)},
          {"deleted_with_topic", of_store(loss.deleted_with_topic)},
          {"excused", of_store(loss.excused)},
          {"duplicates", of_store(loss.duplicates)},
          {"corrupt", of_store(loss.corrupt)},
          {"damage", loss.damage},
          {"phantoms", of_store(loss.phantoms)},
          {"lost_flushed", of_store(loss.lost_flushed)},
          {"stored_twice", of_store(loss.stored_twice)},
          {"torn_records", of_store(loss.torn)},
          {"replicas_unequal", of_store(loss.replicas_unequal)},
          {"index_missed", of_store(loss.index_missed)},
          {"index_endless", of_store(loss.index_endless)}};
}
LossReport loss_from(const Json& json) {
  LossReport loss;
  loss.read = json.at("read");
  loss.acked = json.at("acked");
  loss.failed = json.at("failed");
  if (!loss.read) return loss;
  for (const Json& message : json.at("lost")) loss.lost.push_back(lost_from(message));
  loss.at_risk = json.at("at_risk");
  loss.unknown_stored = json.at("unknown_stored");
  loss.unknown_absent = json.at("unknown_absent");
  loss.failed_stored = json.at("failed_stored");
  loss.expired = json.at("expired");
  loss.deleted_with_topic = json.value("deleted_with_topic", std::int64_t{0});
  loss.excused = json.value("excused", std::int64_t{0});
  loss.duplicates = json.at("duplicates");
  loss.corrupt = json.at("corrupt");
  loss.damage = json.at("damage").get<std::vector<std::string>>();
  loss.phantoms = json.at("phantoms");
  loss.lost_flushed = json.at("lost_flushed");
  loss.stored_twice = json.at("stored_twice");
  loss.torn = json.value("torn_records", std::int64_t{0});
  loss.replicas_unequal = json.at("replicas_unequal");
  loss.index_missed = json.at("index_missed");
  loss.index_endless = json.at("index_endless");
  return loss;
}

Json json_of(const OrderReport& order, bool store_read) {
  Json examples = Json::array();
  for (const OrderViolation& each : order.examples) {
    examples.push_back({{"key", each.key},
                        {"later_key", each.later_key},
                        {"queue_id", each.queue_id},
                        {"queue_offset", each.queue_offset},
                        {"later_queue_offset", each.later_queue_offset}});
  }
  return {{"violations", store_read ? Json(order.violations) : Json(nullptr)},
          {"examples", examples}};
}
Json json_of(const DeliveryReport& deliveries, bool store_read) {
  const auto of_store = [&](std::int64_t count) {
    return store_read ? Json(count) : Json(nullptr);
  };
  return {{"delivered", of_store(deliveries.delivered)},
          {"again", of_store(deliveries.again)},
          {"skipped", of_store(deliveries.skipped)},
          {"gone", of_store(deliveries.gone)},
          {"undelivered", of_store(deliveries.undelivered)},
          {"out_of_order", of_store(deliveries.out_of_order)},
          {"out_of_key_order", of_store(deliveries.out_of_key_order)},
          {"rewind_ns", of_store(deliveries.rewind_ns)},
          {"expired_unread", of_store(deliveries.expired_unread)},
          {"effects_done", of_store(deliveries.effects.done)},
          {"effects_missing", of_store(deliveries.effects.missing)},
          {"effects_twice", of_store(deliveries.effects.twice)}};
}
DeliveryReport deliveries_from(const Json& json) {
  const LedgerReport effects{json.at("effects_done"), json.at("effects_missing"),
                             json.at("effects_twice")};
  return {json.at("delivered"),
          json.at("again"),
          json.at("skipped"),
          json.at("gone"),
          json.at("undelivered"),
          json.at("out_of_order"),
          effects,
          json.at("rewind_ns"),
          json.value("expired_unread", std::int64_t{0}),
          json.value("out_of_key_order", std::int64_t{0})};
}

OrderReport order_from(const Json& json) {
  OrderReport order;
  order.violations = json.at("violations");
  for (const Json& each : json.at("examples")) {
    order.examples.push_back({each.at("key"), each.at("later_key"), each.at("queue_id"),
                              each.at("queue_offset"), each.at("later_queue_offset")});
  }
  return order;
}

// Every stage by its name.
Json json_of(const StageTimes& stages) {
  Json json = Json::object();
  for (std::size_t i = 0; i < kStages; ++i) json[name_of(static_cast<Stage>(i))] = stages[i];
  return json;
}
StageTimes stages_from(const Json& json) {
  StageTimes stages{};
  for (std::size_t i = 0; i < kStages; ++i) stages[i] = json.at(name_of(static_cast<Stage>(i)));
  return stages;
}

Json json_of(const std::optional<DetailedStageTimes>& stages) {
  Json json = nullptr;
  for (std::size_t i = 0; stages && i < kDetailedStages; ++i) {
    json[name_of(static_cast<DetailedStage>(i))] = (*stages)[i];
  }
  return json;
}
// Older results do not have the key.
std::optional<DetailedStageTimes> detailed_stages_from(const Json& rto, const char* key) {
  if (!rto.contains(key) || rto.at(key).is_null()) return std::nullopt;
  DetailedStageTimes stages{};
  for (std::size_t i = 0; i < kDetailedStages; ++i) {
    stages[i] =
        rto.at(key).value(std::string(name_of(static_cast<DetailedStage>(i))), std::int64_t{0});
  }
  return stages;
}

Json json_of(const StageTimeline& timeline) {
  Json json = Json::array();
  for (const StageMark& mark : timeline) {
    json.push_back({{"stage", name_of(mark.stage)}, {"until_ns", mark.until_ns}});
  }
  return json;
}
StageTimeline timeline_from(const Json& json) {
  StageTimeline timeline;
  for (const Json& mark : json) {
    for (std::size_t i = 0; i < kDetailedStages; ++i) {
      const auto stage = static_cast<DetailedStage>(i);
      if (mark.at("stage").get<std::string>() != name_of(stage)) continue;
      timeline.push_back({stage, mark.at("until_ns")});
    }
  }
  return timeline;
}

Steady steady_from(const std::string& name) {
  for (std::size_t i = 0; i < static_cast<std::size_t>(Steady::count_); ++i) {
    if (name == name_of(static_cast<Steady>(i))) return static_cast<Steady>(i);
  }
  throw std::runtime_error("nothing becomes of rto.steady by the name of " + name);
}

Json json_of(const RtoReport& rto) {
  return {{"fault_ns", optional_json(rto.fault_ns)},
          {"stages_ns", rto.stages_ns ? json_of(*rto.stages_ns) : Json(nullptr)},
          {"detailed_stages_ns", json_of(rto.detailed_stages_ns)},
          {"client_ns", optional_json(rto.client_ns)},
          {"client_stages_ns", json_of(rto.client_stages_ns)},
          {"steady_ns", optional_json(rto.steady_ns)},
          {"steady", name_of(rto.steady)},
          {"longest_stall_ns", rto.longest_stall_ns}};
}
RtoReport rto_from(const Json& json) {
  RtoReport rto;
  rto.fault_ns = optional_from(json.at("fault_ns"));
  if (!json.at("stages_ns").is_null()) rto.stages_ns = stages_from(json.at("stages_ns"));
  rto.client_ns = optional_from(json.at("client_ns"));
  rto.detailed_stages_ns = detailed_stages_from(json, "detailed_stages_ns");
  rto.client_stages_ns = detailed_stages_from(json, "client_stages_ns");
  rto.steady_ns = optional_from(json.at("steady_ns"));
  rto.steady = steady_from(json.at("steady"));
  rto.longest_stall_ns = json.at("longest_stall_ns");
  return rto;
}

Json json_of(const BaselineReport& baseline) {
  return {{"acked", baseline.acked},
          {"latency_p50_ns", baseline.latency_p50_ns},
          {"latency_p99_ns", baseline.latency_p99_ns},
          {"window_acked", baseline.window_acked},
          {"window_ns", baseline.window_ns}};
}
BaselineReport baseline_from(const Json& json) {
  return {json.at("acked"), json.at("latency_p50_ns"), json.at("latency_p99_ns"),
          json.at("window_acked"), json.at("window_ns")};
}

Json json_of(const SendsReport& sends) {
  return {{"producer", sends.producer},     {"sends", sends.sends},
          {"acked", sends.acked},           {"busy", sends.busy},
          {"p50_ns", sends.p50_ns},         {"p99_ns", sends.p99_ns},
          {"longest_ns", sends.longest_ns}, {"failed_last", sends.failed_last}};
}
SendsReport sends_from(const Json& json) {
  return {json.at("producer"),   json.at("sends"),
          json.at("acked"),      json.at("busy"),
          json.at("p50_ns"),     json.at("p99_ns"),
          json.at("longest_ns"), json.value("failed_last", std::int64_t{0})};
}

Json json_of(const WaitFact& wait) {
  return {{"process", wait.process},
          {"worker", wait.worker},
          {"place", drydock::name_of(wait.place)},
          {"count", wait.count},
          {"total_ns", wait.total_ns},
          {"longest_ns", wait.longest_ns},
          {"longest_began_ns", wait.longest_began_ns}};
}
WaitPlace place_from(const std::string& name) {
  for (std::size_t i = 0; i < kWaitPlaces; ++i) {
    if (name == drydock::name_of(static_cast<WaitPlace>(i))) return static_cast<WaitPlace>(i);
  }
  throw std::runtime_error("nobody waits at a place called " + name);
}
WaitFact wait_from(const Json& json) {
  return {json.at("process"),         json.at("worker"),   place_from(json.at("place")),
          json.at("count"),           json.at("total_ns"), json.at("longest_ns"),
          json.at("longest_began_ns")};
}

FileSystemEnd file_system_end_from(const std::string& name) {
  for (std::size_t i = 0; i < static_cast<std::size_t>(FileSystemEnd::count_); ++i) {
    if (name == name_of(static_cast<FileSystemEnd>(i))) return static_cast<FileSystemEnd>(i);
  }
  throw std::runtime_error("no file system stops in the way of " + name);
}

Json json_of(const TakeoverFacts& takeover) {
  Json steps = Json::object();
  for (std::size_t i = 0; i < kTakeoverSteps; ++i) {
    steps[name_of(static_cast<TakeoverStep>(i))] = takeover.steps_ns[i];
  }
  return {{"standby", takeover.standby},      {"disk", takeover.disk},
          {"began_ns", takeover.began_ns},    {"steps_ns", steps},
          {"records", takeover.records_read}, {"completed", takeover.completed},
          {"failure", takeover.failure}};
}
TakeoverFacts takeover_from(const Json& json) {
  TakeoverFacts takeover;
  takeover.standby = json.at("standby");
  takeover.disk = json.at("disk");
  takeover.began_ns = json.at("began_ns");
  for (std::size_t i = 0; i < kTakeoverSteps; ++i) {
    takeover.steps_ns[i] = json.at("steps_ns").at(name_of(static_cast<TakeoverStep>(i)));
  }
  takeover.records_read = json.at("records");
  takeover.completed = json.at("completed");
  takeover.failure = json.at("failure");
  return takeover;
}

Json json_of(const FencingReport& fencing) {
  Json takeovers = Json::array();
  for (const FencedTakeover& each : fencing.takeovers) {
    takeovers.push_back({{"broker", each.broker},
                         {"host", each.host},
                         {"failback", each.failback},
                         {"began_ns", each.began_ns},
                         {"stages_ns", json_of(each.stages_ns)},
                         {"predicted_ns", json_of(each.predicted_ns)},
                         {"timeline", json_of(each.timeline)}});
  }
  Json failed = Json::array();
  for (const FailedAttempt& each : fencing.failed_attempts) {
    failed.push_back({{"broker", each.broker},
                      {"host", each.host},
                      {"step", each.step},
                      {"outcome", each.outcome},
                      {"failed_ns", each.failed_ns}});
  }
  return {{"interrupted_recoveries", fencing.interrupted_recoveries},
          {"dual_writers", fencing.dual_writers},
          {"unfenced_takeovers", fencing.unfenced_takeovers},
          {"blind_renewals", fencing.blind_renewals},
          {"ghost_acks", fencing.ghost_acks},
          {"ghost_acks_lost", fencing.ghost_acks_lost},
          {"masterless_ns", fencing.masterless_ns},
          {"unreserved_ns", fencing.unreserved_ns},
          {"two_masters_ns", fencing.two_masters_ns},
          {"lost_with_disk", fencing.lost_with_disk},
          {"needless_handovers", fencing.needless_handovers},
          {"health_checks", fencing.health_checks},
          {"handovers", fencing.handovers},
          {"isolated_ns", fencing.isolated_ns},
          {"takeovers", takeovers},
          {"failed_attempts", failed}};
}

FencingReport fencing_from(const Json& json) {
  FencingReport fencing;
  fencing.interrupted_recoveries = json.at("interrupted_recoveries");
  fencing.dual_writers = json.at("dual_writers");
  fencing.unfenced_takeovers = json.at("unfenced_takeovers");
  fencing.blind_renewals = json.at("blind_renewals");
  fencing.ghost_acks = json.at("ghost_acks");
  fencing.ghost_acks_lost = json.at("ghost_acks_lost");
  fencing.masterless_ns = json.at("masterless_ns");
  fencing.unreserved_ns = json.at("unreserved_ns");
  fencing.two_masters_ns = json.at("two_masters_ns");
  fencing.lost_with_disk = json.at("lost_with_disk");
  fencing.needless_handovers = json.value("needless_handovers", 0);
  fencing.health_checks = json.value("health_checks", false);
  fencing.handovers = json.value("handovers", 0);
  fencing.isolated_ns = json.value("isolated_ns", std::int64_t{0});
  for (const Json& each : json.at("takeovers")) {
    fencing.takeovers.push_back({each.at("broker"), each.at("host"), each.at("failback"),
                                 each.at("began_ns"), stages_from(each.at("stages_ns")),
                                 stages_from(each.at("predicted_ns")),
                                 timeline_from(each.value("timeline", Json::array()))});
  }
  for (const Json& each : json.value("failed_attempts", Json::array())) {
    fencing.failed_attempts.push_back({each.at("broker"), each.at("host"), each.at("step"),
                                       each.at("outcome"), each.at("failed_ns")});
  }
  return fencing;
}

Json json_of(const GroupReport& group) {
  Json json = {{"name", group.name},
               {"acked", group.acked},
               {"lost", group.read ? Json(group.lost) : Json(nullptr)},
               {"at_risk", group.at_risk},
               {"failed_attempts", group.failed_attempts},
               {"outage_ns", group.outage_ns},
               {"resumed", group.resumed}};
  if (group.unserved_producers > 0) json["unserved_producers"] = group.unserved_producers;
  if (group.unnoticed_ns > 0) json["unnoticed_ns"] = group.unnoticed_ns;
  return json;
}
GroupReport group_from(const Json& json) {
  return {json.at("name"),
          json.at("acked"),
          optional_from(json.at("lost")).value_or(0),
          json.at("at_risk"),
          json.at("failed_attempts"),
          json.at("outage_ns"),
          json.at("resumed"),
          !json.at("lost").is_null(),
          json.value("unserved_producers", 0),
          json.value("unnoticed_ns", std::int64_t{0})};
}

Json json_of(const RecoveryReport& recovery) {
  return {{"switch_ns", optional_json(recovery.switch_ns)},
          {"commit_log_ns", optional_json(recovery.commit_log_ns)},
          {"consume_queue_ns", optional_json(recovery.consume_queue_ns)},
          {"index_ns", optional_json(recovery.index_ns)},
          {"routes_ns", optional_json(recovery.routes_ns)},
          {"consumers_ns", optional_json(recovery.consumers_ns)},
          {"error_peak_percent", recovery.error_peak_percent},
          {"index_read", recovery.index_read},
          {"groups_left_out", recovery.groups_left_out}};
}
RecoveryReport recovery_from(const Json& json) {
  return {optional_from(json.at("switch_ns")),
          optional_from(json.at("commit_log_ns")),
          optional_from(json.at("consume_queue_ns")),
          optional_from(json.at("index_ns")),
          optional_from(json.at("routes_ns")),
          optional_from(json.at("consumers_ns")),
          json.at("error_peak_percent"),
          json.at("index_read"),
          json.value("groups_left_out", std::int64_t{0})};
}

Json json_of(const PropertyCounts& counts) {
  Json json = Json::object();
  for (std::size_t i = 0; i < counts.size(); ++i) {
    const std::string name(drydock::name_of(static_cast<RunProperty>(i)));
    json[name] = {{"checked", counts[i].checked}, {"held", counts[i].held}};
  }
  return json;
}

PropertyCounts properties_from(const Json& json) {
  PropertyCounts counts;
  for (std::size_t i = 0; i < counts.size(); ++i) {
    const Json& count = json.at(std::string(drydock::name_of(static_cast<RunProperty>(i))));
    counts[i] = {count.at("checked"), count.at("held")};
  }
  return counts;
}

Json json_of(const RunResult& run) {
  Json refused_opens = Json::array();
  for (const RefusedOpens& refused : run.refused_opens) {
    refused_opens.push_back({{"process", refused.process}, {"count", refused.count}});
  }
  Json oom_kills = Json::array();
  for (const OomKill& kill : run.oom_kills) {
    oom_kills.push_back({{"process", kill.process}, {"time_ns", kill.time_ns}});
  }
  Json stopped = Json::array();
  for (const StoppedFileSystem& each : run.stopped_file_systems) {
    stopped.push_back({{"host", each.host}, {"how", name_of(each.how)}, {"time_ns", each.time_ns}});
    if (!each.device.empty()) stopped.back()["device"] = each.device;
  }
  Json waits = Json::array();
  for (const WaitFact& wait : run.waits) waits.push_back(json_of(wait));
  Json takeovers = Json::array();
  for (const TakeoverFacts& takeover : run.takeovers) takeovers.push_back(json_of(takeover));
  Json faults = Json::array();
  for (const FaultFact& fault : run.faults) faults.push_back(json_of(fault));
  Json replicas = Json::array();
  for (const ReplicaFacts& replica : run.replicas) replicas.push_back(json_of(replica));
  Json sends = Json::array();
  for (const SendsReport& each : run.sends) sends.push_back(json_of(each));
  Json json = {{"seed", run.seed},
               {"fingerprint", run.fingerprint},
               {"events", run.events},
               {"virtual_ns", run.virtual_ns},
               {"verdict", name_of(run.verdict)},
               {"note", run.note},
               {"signature", run.signature},
               {"properties", json_of(run.properties)},
               {"divergence", run.divergence},
               {"plan", run.plan.empty() ? Json(nullptr) : Json::parse(run.plan)},
               {"faults", faults},
               {"replicas", replicas},
               {"loss", json_of(run.loss)},
               {"order", json_of(run.order, run.loss.read)},
               {"deliveries", json_of(run.deliveries, run.loss.read)},
               {"rto", json_of(run.rto)},
               {"baseline", json_of(run.baseline)},
               {"sends", sends},
               {"waits", waits},
               {"oom_kills", oom_kills},
               {"refused_opens", refused_opens},
               {"stopped_file_systems", stopped},
               {"ownership",
                {{"stale_reads", run.ownership.stale_reads},
                 {"foreign_writes", run.ownership.foreign_writes}}},
               {"needless_scan_bytes", run.needless_scan_bytes},
               {"takeovers", takeovers}};
  json["statuses"] = run.statuses;
  json["health"] = health_json(run.health);
  json["copies"] = copies_json(run.copies);
  if (!run.steps.empty()) json["steps"] = steps_json(run.steps);
  json["causes"] = Json::object();
  if (run.has_sends()) {
    for (const auto& [cause, seen] : harm_causes_of(run))
      json["causes"][std::string(definition_of(cause).name)] = name_of(seen.onset);
  }
  json["findings"] = run.findings;
  for (const Probe probe : run.missing_probes) json["missing_probes"].push_back(name_of(probe));
  for (const GroupReport& group : run.groups) json["groups"].push_back(json_of(group));
  if (run.fencing) json["fencing"] = json_of(*run.fencing);
  if (run.failover) json["failover"] = failover_json(*run.failover);
  if (run.recovery) json["recovery"] = json_of(*run.recovery);
  if (run.kubernetes_events) json["kubernetes_events"] = *run.kubernetes_events;
  if (run.traffic) {
    json["traffic"] = {{"written_bytes", run.traffic->written_bytes},
                       {"sent_bytes", run.traffic->sent_bytes}};
  }
  if (run.monitoring) json["monitoring"] = monitoring_json(*run.monitoring);
  if (run.application) json["application"] = application_json(*run.application);
  add_operations(json, run);
  add_deferred(json, run);
  add_examined(json, run);
  return json;
}

Json json_of(const Spread& spread) {
  return {{"min", spread.min}, {"median", spread.median}, {"max", spread.max}};
}

Json quantiles_of(const CellResult& cell) {
  const CellSummary s = summarise(cell);
  Json stages = Json::object();
  for (std::size_t i = 0; i < kStages; ++i) {
    stages[name_of(static_cast<Stage>(i))] = json_of(s.stages[i]);
  }
  Json detailed = Json::object();
  for (std::size_t i = 0; i < kDetailedStages; ++i) {
    detailed[name_of(static_cast<DetailedStage>(i))] = json_of(s.detailed_stages[i]);
  }
  const bool known = s.lost_is_known();
  Json json = {{"acked", s.acked},
               {"unread_runs", s.unread_runs},
               {"lost", known ? Json(s.lost) : Json(nullptr)},
               {"lost_in_log", known ? Json(s.lost_in_log) : Json(nullptr)},
               {"runs_with_loss", known ? Json(s.runs_with_loss) : Json(nullptr)},
               {"lost_per_run", known ? json_of(s.lost_per_run) : Json(nullptr)},
               {"rto_fault_ns", json_of(s.rto_fault)},
               {"rto_fault_never", s.rto_fault_never},
               {"rto_client_ns", json_of(s.rto_client)},
               {"rto_client_never", s.rto_client_never},
               {"rto_steady_ns", json_of(s.rto_steady)},
               {"rto_steady_never", s.rto_steady_never},
               {"stages_ns", stages},
               {"detailed_stages_ns", detailed},
               {"latency_p50_ns", json_of(s.latency_p50)}};
  for (const GroupSummary& group : summarise_groups(cell)) {
    json["groups"].push_back({{"name", group.name},
                              {"acked", group.acked},
                              {"lost", group.lost_is_known ? Json(group.lost) : Json(nullptr)},
                              {"failed_attempts", group.failed_attempts},
                              {"outage_ns", json_of(group.outage)},
                              {"runs_still_down", group.runs_still_down}});
  }
  return json;
}

Json json_of(const ExpectationResult& result) {
  Json json = {{"expectation", text_of(result.expectation)},
               {"metric", quantity_of(result.expectation)},
               {"comparison", name_of(result.expectation.comparison)},
               {"bound", result.expectation.bound ? Json(*result.expectation.bound) : Json()},
               {"over", name_of(result.expectation.over)},
               {"seeds_at_least", result.expectation.seeds_at_least},
               {"evaluated", result.evaluated()},
               {"holds", result.holds},
               {"runs_for", result.runs_for},
               {"runs", result.runs},
               {"examined", result.examined},
               {"unexamined", result.unexamined}};
  if (result.missing_probe) json["missing_probe"] = name_of(*result.missing_probe);
  return json;
}

void add_metrics(const RunResult& run, Json& json) {
  json["metrics"] = Json::object();
  json["unmeasured"] = Json::array();
  for (const auto& [metric, value] : cluster_metrics(run)) {
    json["metrics"][name_of(metric)] = value ? Json(*value) : Json();
    if (value == 0 && read_metric({.metric = metric}, run).examined.count == 0)
      json["unmeasured"].push_back(name_of(metric));
  }
}

// Names that users chose may hold any bytes.
std::string indented_json(const Json& json) {
  return json.dump(1, ' ', false, Json::error_handler_t::replace);
}

// Writes the elements of a cell's "runs", indented as in the whole document.
void write_runs(const CellResult& cell, const TextSink& sink) {
  auto run = cell.runs.begin();
  for (std::size_t i = 0; i < cell.runs.size(); ++i, ++run) {
    const std::string prepared = cell.runs.prepared_json(i);
    sink((i == 0 ? "" : ",") + (prepared.empty() ? run_in_result_json(*run) : prepared));
  }
  if (!cell.runs.empty()) sink("\n   ");
}

// The array "runs" is left empty.
Json json_of(const CellResult& cell) {
  Json expectations = Json::array();
  for (const ExpectationResult& result : cell.expectations) {
    expectations.push_back(json_of(result));
  }
  return {{"id", text_of(cell.id)},          {"values", cell.id},
          {"changes", cell.changes},         {"verdict", name_of(cell.verdict)},
          {"runs", Json::array()},           {"expectations", expectations},
          {"quantiles", quantiles_of(cell)}, {"accounts", accounts_json(cell.accounts)}};
}

Json outline_of(const CellResult& cell) {
  return {{"id", text_of(cell.id)},
          {"verdict", name_of(cell.verdict)},
          {"quantiles", quantiles_of(cell)}};
}

Json changes_tried(const DrillResult& result) {
  Json changes = Json::array();
  if (!result.advice) return changes;
  for (const TriedChange& change : result.advice->tried) {
    Json cells = Json::array();
    for (const CellResult& cell : change.cells) cells.push_back(outline_of(cell));
    changes.push_back({{"change", change.text},
                       {"settings", change.settings},
                       {"added_slaves", change.added_slaves},
                       {"best", change.best},
                       {"cells", cells}});
  }
  return changes;
}

void add_study(const DrillResult& result, Json& whole) {
  whole["changes_tried"] = changes_tried(result);
  if (result.advice) whole["fix"] = best_fix_in_words(*result.advice);
  if (result.advice) whole["advice"] = advice_json(*result.advice);
  whole["faults_selected"] = result.study->selected;
  whole["searched_runs"] = result.study->searched_runs;
  whole["ungated_cells"] = Json::array();
  for (const CellResult& cell : result.study->ungated)
    whole["ungated_cells"].push_back(outline_of(cell));
  whole["causes"] = causes_json(cause_rows_of(result));
  if (result.study->jar_check) whole["confirmation"] = jar_check_json(*result.study->jar_check);
  whole["searched_causes"] = causes_json(result.study->found);
  whole["risks"] = Json::array();
  for (const Risk& risk : risks_of(result)) {
    whole["risks"].push_back({{"name", risk.name},
                              {"cell", risk.cell},
                              {"harm", name_of(risk.kind)},
                              {"faults_needed", risk.needs},
                              {"condition", risk.condition},
                              {"why", risk.why},
                              {"lost", risk.lost},
                              {"loss_kinds", risk.loss_kinds},
                              {"seen_on_rocketmq", risk.seen_on_rocketmq},
                              {"closed_by", risk.closed_by},
                              {"causes", risk.causes},
                              {"replay", risk.replay}});
  }
}

void add_defects(const DrillFacts& facts, Json& whole) {
  whole["defects"] = Json::array();
  for (const KnownDefect& defect : facts.defects) {
    whole["defects"].push_back({{"id", defect.id},
                                {"severity", name_of(defect.severity)},
                                {"text", defect.text},
                                {"messages", defect.messages},
                                {"fixed", defect.fixed.empty() ? Json() : Json(defect.fixed)},
                                {"source", defect.source},
                                {"issue", defect.issue == 0 ? Json() : Json(defect.issue)},
                                {"evidence", defect.evidence},
                                {"run_on", defect.run_on},
                                {"run_in", defect.run_in.empty() ? Json() : Json(defect.run_in)},
                                {"simulated", defect.simulated}});
  }
  if (!facts.upgrade) return;
  Json& upgrade = whole["upgrade"] = {
      {"release", facts.upgrade->release}, {"removes", Json::array()}, {"adds", Json::array()}};
  for (const KnownDefect& defect : facts.upgrade->removes) upgrade["removes"].push_back(defect.id);
  for (const KnownDefect& defect : facts.upgrade->adds) upgrade["adds"].push_back(defect.id);
}

}  // namespace

void write_json(const DrillResult& result, const std::string& scenario, bool perturb,
                const TextSink& sink) {
  const DrillFacts& facts = result.facts;
  Json cells = Json::array();
  for (const CellResult& cell : result.cells)
    cells.emplace_back(json_of(cell))["replay"] = replay_of(result, cell);
  Json whole = {{"format", kResultFormat},
                {"drydock", facts.version},
                {"commit", facts.commit},
                {"drill", facts.id},
                {"title", facts.title},
                {"scenario_file", facts.scenario_file},
                {"scenario_digest", facts.scenario_digest},
                {"configuration_file", facts.configuration_file},
                {"configuration", facts.configuration},
                {"behaviour", facts.behaviour},
                {"rocketmq", facts.rocketmq},
                {"world", facts.world},
                {"deterministic", facts.deterministic},
                {"replay", facts.replay},
                {"promises", facts.notes.in(NoteList::promises)},
                {"assumed", facts.notes.in(NoteList::assumed)},
                {"not_modelled", facts.notes.in(NoteList::not_modelled)},
                {"warnings", facts.notes.in(NoteList::warnings)},
                {"ignored_values", facts.notes.in(NoteList::ignored_values)},
                {"unsimulated", facts.notes.in(NoteList::unsimulated)},
                {"notices", facts.notes.in(NoteList::notices)},
                {"message_kinds", facts.message_kinds},
                {"judgement", judgement_json(judge(result))},
                {"cells", cells}};
  if (!scenario.empty()) whole.update({{"scenario", Json::parse(scenario)}, {"perturb", perturb}});
  if (auto losses = facts.notes.in(NoteList::known_losses); !losses.empty())
    whole["known_losses"] = std::move(losses);
  for (const auto& [cell, plan] : facts.group_plans)
    whole["group_plans"][cell] = {{"name", plan.name}, {"groups", plan.groups}};
  add_defects(facts, whole);
  if (!facts.release_changes.empty())
    whole["release_changes"] = release_changes_json(facts.release_changes);
  if (result.study) add_study(result, whole);
  whole["monitors"] = monitors_json();
  if (const auto& defect = result.matching_defect) {
    whole["matching_defect"] = {
        {"id", defect->id}, {"text", defect->text}, {"cell", defect->cell}, {"seed", defect->seed}};
  }
  whole["diagnoses"] = whole["findings"] = Json::array();
  for (const Explanation& each : explanations_of(result)) {
    Json json = {{"symptom", each.symptom ? name_of(*each.symptom) : kLossName},
                 {"cause", each.cause_name()},
                 {"cell", text_of(each.cell->id)},
                 {"seed", each.seed},
                 {"text", each.text},
                 {"remedy", each.remedy()}};
    whole["findings"].emplace_back(json).update(
        {{"replay", replay_of(result, *each.cell, each.seed)},
         {"faults", each.blame.faults()},
         {"tested", each.blame.proof != Blame::Proof::none},
         {"fix", each.trials != nullptr && each.trials->fix ? tested_fix_json(*each.trials->fix)
                                                            : Json()}});
    // The released list has no losses, and calls an unknown cause "fault".
    if (each.cause == Cause::unknown) json["cause"] = name_of(Cause::bare_fault);
    if (each.symptom) whole["diagnoses"].push_back(std::move(json));
  }
  // Only a key can follow a line break, and "cells" is the first member that is nested so deeply.
  constexpr std::string_view kRunsBegin = "\n   \"runs\": [";
  const std::string outline = indented_json(whole) + "\n";
  std::string_view rest = outline;
  for (const CellResult& cell : result.cells) {
    const std::size_t length = rest.find(kRunsBegin) + kRunsBegin.size();
    sink(rest.substr(0, length));
    rest.remove_prefix(length);
    write_runs(cell, sink);
  }
  sink(rest);
}

std::string render_json(const DrillResult& result, const std::string& scenario, bool perturb) {
  std::string text;
  write_json(result, scenario, perturb, [&text](std::string_view part) { text += part; });
  return text;
}

std::string run_in_result_json(const RunResult& run) {
  Json json = json_of(run);
  add_metrics(run, json);
  std::string text;
  for (const char c : "\n" + indented_json(json)) {
    text += c;
    if (c == '\n') text += "    ";
  }
  return text;
}

std::string run_to_json(const RunResult& run) {
  return json_of(run).dump(-1, ' ', false, Json::error_handler_t::replace);
}

RunResult run_from_json(const std::string& text) {
  const Json json = Json::parse(text);
  RunResult run;
  run.seed = json.at("seed");
  run.fingerprint = json.at("fingerprint");
  run.events = json.at("events");
  run.virtual_ns = json.at("virtual_ns");
  run.verdict = verdict_from(json.at("verdict"));
  run.note = json.at("note");
  run.signature = json.at("signature");
  run.properties = properties_from(json.at("properties"));
  run.divergence = json.at("divergence");
  if (!json.at("plan").is_null()) run.plan = json.at("plan").dump();
  for (const Json& fault : json.at("faults")) run.faults.push_back(fault_from(fault));
  for (const Json& replica : json.at("replicas")) run.replicas.push_back(replica_from(replica));
  run.loss = loss_from(json.at("loss"));
  if (run.loss.read) {
    run.order = order_from(json.at("order"));
    run.deliveries = deliveries_from(json.at("deliveries"));
  }
  run.rto = rto_from(json.at("rto"));
  run.baseline = baseline_from(json.at("baseline"));
  for (const Json& each : json.at("sends")) run.sends.push_back(sends_from(each));
  for (const Json& group : json.value("groups", Json::array()))
    run.groups.push_back(group_from(group));
  if (json.contains("fencing")) run.fencing = fencing_from(json.at("fencing"));
  if (json.contains("failover")) run.failover = failover_from(json.at("failover"));
  if (json.contains("recovery")) run.recovery = recovery_from(json.at("recovery"));
  if (json.contains("kubernetes_events"))
    json.at("kubernetes_events").get_to(run.kubernetes_events.emplace());
  if (json.contains("traffic"))
    run.traffic = {json.at("traffic").at("written_bytes"), json.at("traffic").at("sent_bytes")};
  if (json.contains("monitoring")) run.monitoring = monitoring_from(json.at("monitoring"));
  if (json.contains("application")) run.application = application_from(json.at("application"));
  take_operations(json, run);
  read_deferred(json, run);
  read_examined(json, run);
  const Json missing = json.value("missing_probes", Json::array());
  for (std::size_t i = 0; i < static_cast<std::size_t>(Probe::count_); ++i) {
    const auto probe = static_cast<Probe>(i);
    if (std::ranges::count(missing, Json(name_of(probe))) > 0) run.missing_probes.insert(probe);
  }
  for (const Json& wait : json.at("waits")) run.waits.push_back(wait_from(wait));
  for (const Json& refused : json.at("refused_opens")) {
    run.refused_opens.push_back({refused.at("process"), refused.at("count")});
  }
  for (const Json& kill : json.at("oom_kills")) {
    run.oom_kills.push_back({kill.at("process"), kill.at("time_ns")});
  }
  for (const Json& each : json.at("stopped_file_systems")) {
    run.stopped_file_systems.push_back({each.at("host"), file_system_end_from(each.at("how")),
                                        each.at("time_ns"), each.value("device", "")});
  }
  run.ownership = {json.at("ownership").at("stale_reads"),
                   json.at("ownership").at("foreign_writes")};
  run.needless_scan_bytes = json.at("needless_scan_bytes");
  if (json.contains("steps")) run.steps = steps_from(json.at("steps"));
  if (json.contains("copies")) run.copies = copies_from(json.at("copies"));
  if (json.contains("health")) run.health = health_from(json.at("health"));
  run.findings = json.value("findings", decltype(run.findings)());
  run.statuses = json.value("statuses", decltype(run.statuses)());
  for (const Json& each : json.at("takeovers")) run.takeovers.push_back(takeover_from(each));
  return run;
}

}  // namespace drydock::reports
