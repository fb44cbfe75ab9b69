// The requests that brokers, controllers and mqadmin exchange in Controller mode, and their
// responses. Pure. One struct holds every request and one every response. A request code uses only
// the fields that the table lists; the others keep their defaults.
//
//   code  request            fields of the request                  fields of the response
//   904   heartbeat          cluster, name, id, address, heartbeat  (one-way)
//   1001  alter the set      name, replicas (no address)            replicas (the set, its epoch)
//   1002  elect a master     cluster, name, id, designated          replicas, members
//   1003  register           cluster, name, id, address             replicas (a live master only)
//   1004  get replica info   name                                   replicas
//   1005  get metadata       none                                   quorum
//   1006  get state data     broker_names                           groups
//   1008  role has changed   replicas                               (one-way, to a broker)
//   1011  clean broker data  cluster, name, ids_to_clean, clean_living
//   1012  get the next id    cluster, name                          next_broker_id
//   1013  apply for an id    cluster, name, id, check_code
//
// Source: the classes in org.apache.rocketmq.remoting.protocol.header.controller, and
// BrokerOuterAPI.
#pragma once

#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/wire/remoting_command.hpp"

namespace drydock {

// The id in an election request that the controller itself triggers.
inline constexpr std::int64_t kNoBrokerId = -1;
// The decoders refuse a SyncStateSet with more members.
inline constexpr std::size_t kGroupBrokersMax = 1024;

// The master and the SyncStateSet of one broker group. Broker ids start at 1.
struct ReplicaInfo {
  std::optional<std::int64_t> master_id;
  std::string master_address;  // The remoting address, such as "10.0.0.2:10911".
  std::int32_t master_epoch = 0;
  std::set<std::int64_t> sync_state_set;
  std::int32_t sync_state_set_epoch = 0;
  friend bool operator==(const ReplicaInfo&, const ReplicaInfo&) = default;
};

// What a heartbeat reports. The defaults apply to fields that the sender omits.
struct BrokerHeartbeat {
  std::int32_t epoch = -1;  // The last epoch in the broker's epoch file.
  std::int64_t max_offset = -1;
  std::int64_t confirm_offset = -1;
  std::int64_t timeout_ms = 10'000;
  std::int32_t election_priority = std::numeric_limits<std::int32_t>::max();  // Smaller wins.
  friend bool operator==(const BrokerHeartbeat&, const BrokerHeartbeat&) = default;
};

struct ControllerRequest {
  RequestCode code = RequestCode::broker_heartbeat;
  std::string cluster_name;
  std::string broker_name;
  std::int64_t broker_id = kNoBrokerId;
  std::string broker_address;
  BrokerHeartbeat heartbeat;
  ReplicaInfo replicas;      // For 1001: the new set, and the epochs that the master knows.
  bool designated = false;   // Only `broker_id` may be elected.
  std::string check_code;    // "address;timestamp". It makes a repeated application idempotent.
  std::string ids_to_clean;  // "1;3". If it is empty, the whole group is removed.
  bool clean_living = false;
  std::vector<std::string> broker_names;
  // The sender's wall clock. Only RocketMQ's jRaft controller reads it. 0 is not sent.
  std::int64_t invoke_time_ms = 0;
  friend bool operator==(const ControllerRequest&, const ControllerRequest&) = default;
};

// The controller quorum as one member sees it.
struct ControllerQuorum {
  std::string group;
  std::string leader_id;       // Empty if the member knows no leader.
  std::string leader_address;  // Empty if the member knows no leader.
  bool is_leader = false;
  std::string peers;  // "n0:10.0.0.5:9878;n1:10.0.0.6:9878;"
  friend bool operator==(const ControllerQuorum&, const ControllerQuorum&) = default;
};

// One broker group, as `mqadmin getSyncStateSet` shows it.
struct GroupStatus {
  ReplicaInfo replicas;
  std::map<std::int64_t, std::string> members;  // The address of each broker id.
  std::set<std::int64_t> alive;
  friend bool operator==(const GroupStatus&, const GroupStatus&) = default;
};

struct ControllerResponse {
  ResponseCode code = ResponseCode::success;
  std::string remark;
  ReplicaInfo replicas;
  std::map<std::int64_t, std::string> members;  // The address of each broker id.
  std::int64_t next_broker_id = 0;
  ControllerQuorum quorum;
  std::map<std::string, GroupStatus> groups;  // By broker name.
  friend bool operator==(const ControllerResponse&, const ControllerResponse&) = default;
};

// Returns a frame for RequestConnection::ask, or for send_one_way if the table says one-way.
SharedBytes encode_controller_request(const ControllerRequest& request);
// The fault names the first field that is missing, malformed or impossible, such as a negative
// epoch. It is "code" for a request that the table does not list.
HeaderFault decode_controller_request(const RemotingCommand& command, ControllerRequest& request);

// `head` is that of the command from which `request` was decoded.
SharedBytes encode_controller_response(const CommandHead& head, const ControllerRequest& request,
                                       const ControllerResponse& response);
// Decodes the response to a request with the code `asked`. Returns nothing if it is malformed or
// impossible. A refusal has only `code` and `remark`, except that 2011 (the master still exists)
// also has `replicas`.
std::optional<ControllerResponse> decode_controller_response(RequestCode asked,
                                                             const RemotingCommand& command);

}  // namespace drydock
