#include "engine/controller/protocol.hpp"

#include <nlohmann/json.hpp>

#include "engine/wire/json_text.hpp"
#include "engine/wire/remoting_frame.hpp"

namespace drydock {

namespace {

constexpr std::int64_t kEpochMax = std::numeric_limits<std::int32_t>::max();
constexpr std::int64_t kLongMax = std::numeric_limits<std::int64_t>::max();
// About 35 years. A longer timeout would overflow a deadline.
constexpr std::int64_t kHeartbeatTimeoutMsMax = std::int64_t{1} << 40;
constexpr JsonLimits kControllerBodyLimits{.bytes = 1 << 20, .values = 100'000, .depth = 8};

// Collects the ext fields of one command. An empty text is omitted, as Java omits null.
class FieldWriter {
 public:
  void text(std::string_view key, std::string_view value) {
    if (!value.empty()) fields_.emplace_back(key, value);
  }
  void number(std::string_view key, std::int64_t value) { text(key, DecimalText(value).view()); }
  void boolean(std::string_view key, bool value) { text(key, value ? "true" : "false"); }
  void group(const ControllerRequest& request) {
    text("clusterName", request.cluster_name);
    text("brokerName", request.broker_name);
  }
  void master(const ReplicaInfo& replicas) {
    if (replicas.master_id) number("masterBrokerId", *replicas.master_id);
    text("masterAddress", replicas.master_address);
    number("masterEpoch", replicas.master_epoch);
  }

  template <class Visit>
  void for_each(Visit visit) const {
    for (const auto& [key, value] : fields_) visit(key, std::string_view(value));
  }

 private:
  std::vector<std::pair<std::string_view, std::string>> fields_;
};

// Reads the ext fields of one command and remembers the first fault. An absent field leaves its
// variable unchanged.
class FieldReader {
 public:
  explicit FieldReader(const RemotingCommand& command) : fields_(command.ext_fields.span()) {}

  HeaderFault fault() const { return fault_; }
  void check(bool valid, std::string_view key) {
    if (!valid && fault_.ok()) fault_.field = key;
  }
  void require(std::initializer_list<std::string_view> keys) {
    for (const std::string_view key : keys) check(!find(key).empty(), key);
  }
  void text(std::string_view key, std::string& into, std::size_t bytes_max = kWireNameBytesMax) {
    const std::string_view value = find(key);
    check(value.size() <= bytes_max, key);
    into = value;
  }
  template <std::integral T>
  void number(std::string_view key, T& into, std::int64_t least,
              std::int64_t most = std::numeric_limits<T>::max()) {
    const std::string_view value = find(key);
    if (!value.empty()) check(read_number(value, into) && into >= least && into <= most, key);
  }
  bool boolean(std::string_view key) const { return find(key) == "true"; }
  void master(ReplicaInfo& replicas) {
    std::int64_t id = 0;
    number("masterBrokerId", id, 1);
    if (id != 0) replicas.master_id = id;
    text("masterAddress", replicas.master_address);
    number("masterEpoch", replicas.master_epoch, 0);
    number("syncStateSetEpoch", replicas.sync_state_set_epoch, 0);
  }

 private:
  std::string_view find(std::string_view wanted) const {
    ExtFieldReader reader(fields_);
    std::string_view key;
    std::string_view value;
    while (reader.next(key, value)) {
      if (key == wanted) return value;
    }
    return {};
  }

  std::span<const std::byte> fields_;
  HeaderFault fault_;
};

void write_id_set(JsonWriter& json, const std::set<std::int64_t>& ids) {
  json.key("syncStateSet").begin_array();
  for (const std::int64_t id : ids) json.number(id);
  json.end_array();
}

std::string sync_state_set_json(const ReplicaInfo& replicas) {
  JsonWriter json;
  write_id_set(json.begin_object(), replicas.sync_state_set);
  return json.key("syncStateSetEpoch").number(replicas.sync_state_set_epoch).end_object().take();
}

std::string election_json(const ControllerRequest& request, const ControllerResponse& response) {
  JsonWriter json;
  json.begin_object();
  if (!response.members.empty()) {
    json.key("brokerMemberGroup").begin_object().key("brokerAddrs").begin_object();
    for (const auto& [id, address] : response.members) {
      json.key(id, JsonKeys::integers_bare).text(address);
    }
    json.end_object().key("brokerName").text(request.broker_name);
    json.key("cluster").text(request.cluster_name).end_object();
  }
  write_id_set(json, response.replicas.sync_state_set);
  return json.end_object().take();
}

std::string groups_json(const std::map<std::string, GroupStatus>& groups) {
  JsonWriter json;
  json.begin_object().key("replicasInfoTable").begin_object();
  for (const auto& [name, group] : groups) {
    const ReplicaInfo& replicas = group.replicas;
    json.key(name).begin_object();
    for (const bool in_sync : {true, false}) {
      json.key(in_sync ? "inSyncReplicas" : "notInSyncReplicas").begin_array();
      for (const auto& [id, address] : group.members) {
        if (replicas.sync_state_set.contains(id) != in_sync) continue;
        json.begin_object().key("alive").boolean(group.alive.contains(id));
        json.key("brokerAddress").text(address).key("brokerId").number(id);
        json.key("brokerName").text(name).end_object();
      }
      json.end_array();
    }
    if (replicas.master_id) {
      json.key("masterAddress").text(replicas.master_address);
      json.key("masterBrokerId").number(*replicas.master_id);
    }
    json.key("masterEpoch").number(replicas.master_epoch);
    json.key("syncStateSetEpoch").number(replicas.sync_state_set_epoch).end_object();
  }
  return json.end_object().end_object().take();
}

nlohmann::json controller_body(const RemotingCommand& command) {
  return read_json(as_text(command.body.span()), kControllerBodyLimits).value_or(nlohmann::json());
}

// Leaves `epoch` unchanged if the member is absent.
bool epoch_member(const nlohmann::json& object, const char* name, std::int32_t& epoch) {
  const std::int64_t value = integer_member(object, name, epoch);
  if (value < 0 || value > kEpochMax) return false;
  epoch = static_cast<std::int32_t>(value);
  return true;
}

bool take_sync_state_set(const nlohmann::json& body, ReplicaInfo& replicas) {
  const nlohmann::json* const ids = array_member(body, "syncStateSet");
  if (ids == nullptr || ids->size() > kGroupBrokersMax) return false;
  for (const nlohmann::json& id : *ids) {
    if (!id.is_number_integer() || id.get<std::int64_t>() < 1) return false;
    replicas.sync_state_set.insert(id.get<std::int64_t>());
  }
  return epoch_member(body, "syncStateSetEpoch", replicas.sync_state_set_epoch);
}

bool take_members(const nlohmann::json& body, std::map<std::int64_t, std::string>& members) {
  const nlohmann::json* const group = object_member(body, "brokerMemberGroup");
  const nlohmann::json* const addresses = group ? object_member(*group, "brokerAddrs") : nullptr;
  if (addresses == nullptr) return true;
  for (auto member = addresses->begin(); member != addresses->end(); ++member) {
    const std::optional<std::int64_t> id = parse_decimal<std::int64_t>(member.key());
    if (!id || !member->is_string()) return false;
    members[*id] = member->get<std::string>();
  }
  return true;
}

bool take_group(const nlohmann::json& object, GroupStatus& group) {
  ReplicaInfo& replicas = group.replicas;
  for (const bool in_sync : {true, false}) {
    const nlohmann::json* const list =
        array_member(object, in_sync ? "inSyncReplicas" : "notInSyncReplicas");
    if (list == nullptr) continue;
    for (const nlohmann::json& replica : *list) {
      const std::int64_t id = integer_member(replica, "brokerId", 0);
      if (id < 1) return false;
      group.members[id] = text_member(replica, "brokerAddress");
      if (in_sync) replicas.sync_state_set.insert(id);
      if (bool_member(replica, "alive", false)) group.alive.insert(id);
    }
  }
  if (const std::int64_t id = integer_member(object, "masterBrokerId", 0); id > 0) {
    replicas.master_id = id;
    replicas.master_address = text_member(object, "masterAddress");
  }
  return epoch_member(object, "masterEpoch", replicas.master_epoch) &&
         epoch_member(object, "syncStateSetEpoch", replicas.sync_state_set_epoch);
}

bool take_groups(const nlohmann::json& body, std::map<std::string, GroupStatus>& groups) {
  const nlohmann::json* const table = object_member(body, "replicasInfoTable");
  if (table == nullptr) return true;  // RocketMQ sends no body if no group was named.
  for (auto entry = table->begin(); entry != table->end(); ++entry) {
    if (!take_group(*entry, groups[entry.key()])) return false;
  }
  return true;
}

bool take_broker_names(const RemotingCommand& command, std::vector<std::string>& names) {
  if (command.body.empty()) return true;
  const nlohmann::json body = controller_body(command);
  if (!body.is_array()) return false;
  for (const nlohmann::json& name : body) {
    if (!name.is_string()) return false;
    names.push_back(name.get<std::string>());
  }
  return true;
}

bool carries_result(RequestCode asked, ResponseCode code) {
  return code == ResponseCode::success || (asked == RequestCode::controller_elect_master &&
                                           code == ResponseCode::controller_master_still_exist);
}

}  // namespace

SharedBytes encode_controller_request(const ControllerRequest& request) {
  CommandHead head = request_head(request.code, 0);
  FieldWriter fields;
  std::string body;
  fields.group(request);
  if (request.invoke_time_ms != 0) fields.number("invokeTime", request.invoke_time_ms);
  switch (request.code) {
    case RequestCode::broker_heartbeat:
      head.flag = kFlagOneWay;
      fields.text("brokerAddr", request.broker_address);
      fields.number("brokerId", request.broker_id);
      fields.number("epoch", request.heartbeat.epoch);
      fields.number("maxOffset", request.heartbeat.max_offset);
      fields.number("confirmOffset", request.heartbeat.confirm_offset);
      fields.number("heartbeatTimeoutMills", request.heartbeat.timeout_ms);
      fields.number("electionPriority", request.heartbeat.election_priority);
      break;
    case RequestCode::notify_broker_role_changed:
      head.flag = kFlagOneWay;
      fields.number("syncStateSetEpoch", request.replicas.sync_state_set_epoch);
      [[fallthrough]];
    case RequestCode::controller_alter_sync_state_set:
      fields.master(request.replicas);
      body = sync_state_set_json(request.replicas);
      break;
    case RequestCode::controller_elect_master:
      fields.number("brokerId", request.broker_id);
      fields.boolean("designateElect", request.designated);
      break;
    case RequestCode::controller_register_broker:
      fields.number("brokerId", request.broker_id);
      fields.text("brokerAddress", request.broker_address);
      break;
    case RequestCode::controller_get_sync_state_data: {
      JsonWriter json;
      json.begin_array();
      for (const std::string& name : request.broker_names) json.text(name);
      body = json.end_array().take();
      break;
    }
    case RequestCode::clean_broker_data:
      fields.text("brokerControllerIdsToClean", request.ids_to_clean);
      fields.boolean("isCleanLivingBroker", request.clean_living);
      break;
    case RequestCode::controller_apply_broker_id:
      fields.number("appliedBrokerId", request.broker_id);
      fields.text("registerCheckCode", request.check_code);
      break;
    default: break;
  }
  return encode_command(head, fields, {}, std::as_bytes(std::span(body)));
}

HeaderFault decode_controller_request(const RemotingCommand& command, ControllerRequest& request) {
  request = ControllerRequest();
  request.code = static_cast<RequestCode>(command.head.code);
  FieldReader fields(command);
  fields.text("clusterName", request.cluster_name);
  fields.text("brokerName", request.broker_name);
  fields.number("invokeTime", request.invoke_time_ms, -kLongMax);
  switch (request.code) {
    case RequestCode::broker_heartbeat: {
      BrokerHeartbeat& heartbeat = request.heartbeat;
      fields.require({"clusterName", "brokerName", "brokerAddr", "brokerId"});
      fields.text("brokerAddr", request.broker_address);
      fields.number("brokerId", request.broker_id, 1);
      fields.number("epoch", heartbeat.epoch, -1);
      fields.number("maxOffset", heartbeat.max_offset, -1);
      fields.number("confirmOffset", heartbeat.confirm_offset, -kLongMax);
      fields.number("heartbeatTimeoutMills", heartbeat.timeout_ms, 0, kHeartbeatTimeoutMsMax);
      fields.number("electionPriority", heartbeat.election_priority, -kLongMax);
      break;
    }
    case RequestCode::notify_broker_role_changed:
    case RequestCode::controller_alter_sync_state_set: {
      const bool notifies = request.code == RequestCode::notify_broker_role_changed;
      fields.require({notifies ? "masterAddress" : "brokerName", "masterBrokerId", "masterEpoch"});
      fields.master(request.replicas);
      fields.check(take_sync_state_set(controller_body(command), request.replicas), "syncStateSet");
      break;
    }
    case RequestCode::controller_elect_master:
      fields.require({"brokerName"});
      fields.number("brokerId", request.broker_id, kNoBrokerId);
      request.designated = fields.boolean("designateElect");
      break;
    case RequestCode::controller_register_broker:
      fields.require({"clusterName", "brokerName", "brokerId", "brokerAddress"});
      fields.number("brokerId", request.broker_id, 1);
      fields.text("brokerAddress", request.broker_address);
      break;
    case RequestCode::controller_get_sync_state_data:
      fields.check(take_broker_names(command, request.broker_names), "body");
      break;
    case RequestCode::clean_broker_data:
      fields.require({"brokerName"});
      fields.text("brokerControllerIdsToClean", request.ids_to_clean);
      request.clean_living = fields.boolean("isCleanLivingBroker");
      break;
    case RequestCode::controller_apply_broker_id:
      fields.require({"clusterName", "brokerName", "appliedBrokerId", "registerCheckCode"});
      fields.number("appliedBrokerId", request.broker_id, 1);
      fields.text("registerCheckCode", request.check_code);
      break;
    case RequestCode::controller_get_replica_info:
    case RequestCode::controller_get_next_broker_id: fields.require({"brokerName"}); break;
    case RequestCode::controller_get_metadata_info: break;
    default: return {.field = "code"};
  }
  return fields.fault();
}

SharedBytes encode_controller_response(const CommandHead& head, const ControllerRequest& request,
                                       const ControllerResponse& response) {
  if (!carries_result(request.code, response.code)) {
    return encode_answer(head, response.code, response.remark);
  }
  const ReplicaInfo& replicas = response.replicas;
  FieldWriter fields;
  std::string body;
  switch (request.code) {
    case RequestCode::controller_alter_sync_state_set:
      fields.number("newSyncStateSetEpoch", replicas.sync_state_set_epoch);
      body = sync_state_set_json(replicas);
      break;
    case RequestCode::controller_elect_master:
      fields.master(replicas);
      fields.number("syncStateSetEpoch", replicas.sync_state_set_epoch);
      body = election_json(request, response);
      break;
    case RequestCode::controller_register_broker:
      fields.group(request);
      if (replicas.master_id) {
        fields.master(replicas);
        fields.number("syncStateSetEpoch", replicas.sync_state_set_epoch);
      }
      body = sync_state_set_json(replicas);
      break;
    case RequestCode::controller_get_replica_info:
      fields.master(replicas);
      body = sync_state_set_json(replicas);
      break;
    case RequestCode::controller_get_metadata_info:
      fields.text("group", response.quorum.group);
      fields.text("controllerLeaderId", response.quorum.leader_id);
      fields.text("controllerLeaderAddress", response.quorum.leader_address);
      fields.boolean("isLeader", response.quorum.is_leader);
      fields.text("peers", response.quorum.peers);
      break;
    case RequestCode::controller_get_sync_state_data: body = groups_json(response.groups); break;
    case RequestCode::controller_get_next_broker_id:
      fields.number("nextBrokerId", response.next_broker_id);
      [[fallthrough]];
    case RequestCode::controller_apply_broker_id: fields.group(request); break;
    default: break;
  }
  return encode_command(response_head(head, response.code), fields, response.remark,
                        std::as_bytes(std::span(body)));
}

std::optional<ControllerResponse> decode_controller_response(RequestCode asked,
                                                             const RemotingCommand& command) {
  ControllerResponse response;
  response.code = static_cast<ResponseCode>(command.head.code);
  response.remark = repeatable(as_text(command.remark.span()));
  if (!carries_result(asked, response.code)) return response;
  FieldReader fields(command);
  switch (asked) {
    case RequestCode::controller_elect_master:
      fields.require({"masterBrokerId", "masterEpoch"});
      [[fallthrough]];
    case RequestCode::controller_alter_sync_state_set:
    case RequestCode::controller_register_broker:
    case RequestCode::controller_get_replica_info: {
      const nlohmann::json body = controller_body(command);
      fields.master(response.replicas);
      fields.check(take_sync_state_set(body, response.replicas), "syncStateSet");
      fields.check(take_members(body, response.members), "brokerMemberGroup");
      // The master's id has been removed with cleanBrokerMetadata, so the group has no master.
      if (response.replicas.master_address.empty()) response.replicas.master_id.reset();
      break;
    }
    case RequestCode::controller_get_metadata_info:
      fields.text("group", response.quorum.group);
      fields.text("controllerLeaderId", response.quorum.leader_id);
      fields.text("controllerLeaderAddress", response.quorum.leader_address);
      fields.text("peers", response.quorum.peers, 64 * kWireNameBytesMax);
      response.quorum.is_leader = fields.boolean("isLeader");
      break;
    case RequestCode::controller_get_sync_state_data:
      fields.check(take_groups(controller_body(command), response.groups), "replicasInfoTable");
      break;
    case RequestCode::controller_get_next_broker_id:
      fields.require({"nextBrokerId"});
      fields.number("nextBrokerId", response.next_broker_id, 1);
      break;
    default: break;
  }
  if (!fields.fault().ok()) return std::nullopt;
  return response;
}

}  // namespace drydock
