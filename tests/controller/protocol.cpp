// The controller's wire formats. tests/interop/controllers.py checks them against RocketMQ itself.
#include <gtest/gtest.h>

#include "engine/controller/log_event.hpp"
#include "tests/controller/requests.hpp"

namespace drydock::test::controller_protocol_test {

const ReplicaInfo kReplicas{2, "10.0.0.7:10911", 3, {1, 2}, 5};

std::string_view fault_of(const ControllerRequest& request) {
  ControllerRequest decoded;
  return decode_controller_request(command_in(encode_controller_request(request)), decoded).field;
}

TEST(ControllerProtocol, ANotificationIsOneWayAndKeepsItsFields) {
  const ControllerRequest sent{.code = RequestCode::notify_broker_role_changed,
                               .replicas = kReplicas};
  const RemotingCommand command = command_in(encode_controller_request(sent));
  EXPECT_TRUE(command.is_one_way());
  EXPECT_EQ(as_text(command.body.span()), R"({"syncStateSet":[1,2],"syncStateSetEpoch":5})");
  ControllerRequest received;
  EXPECT_TRUE(decode_controller_request(command, received).ok());
  EXPECT_TRUE(received == sent);
}

TEST(ControllerProtocol, ImpossibleValuesNameTheirField) {
  ControllerRequest heartbeat = request_of(RequestCode::broker_heartbeat, 1);
  EXPECT_EQ(fault_of(heartbeat), "");
  heartbeat.heartbeat.timeout_ms = std::numeric_limits<std::int64_t>::max();
  EXPECT_EQ(fault_of(heartbeat), "heartbeatTimeoutMills");
  heartbeat.heartbeat.epoch = -2;
  EXPECT_EQ(fault_of(heartbeat), "epoch");
  EXPECT_EQ(fault_of(request_of(RequestCode::controller_register_broker, 0)), "brokerId");
  EXPECT_EQ(fault_of(alteration(kReplicas, {2, -1})), "syncStateSet");
  EXPECT_EQ(fault_of(alteration({}, {2})), "masterBrokerId");
  EXPECT_EQ(fault_of(request_of(RequestCode::send_message)), "code");
}

TEST(ControllerProtocol, ResponsesKeepTheirFields) {
  const std::map<std::int64_t, std::string> members{{1, "x:1"}, {2, "10.0.0.7:10911"}, {3, "y:1"}};
  const std::pair<RequestCode, ControllerResponse> responses[] = {
      {RequestCode::controller_elect_master, {.replicas = kReplicas, .members = members}},
      {RequestCode::controller_elect_master,
       {.code = ResponseCode::controller_master_still_exist, .replicas = kReplicas}},
      {RequestCode::controller_register_broker, {.replicas = kReplicas}},
      {RequestCode::controller_get_replica_info, {.replicas = {{}, "", 4, {2}, 5}}},
      {RequestCode::controller_get_metadata_info, {.quorum = {"g", "n0", "x:1", true, "n0:x:1;"}}},
      {RequestCode::controller_get_sync_state_data, {.groups = {{"a", {kReplicas, members, {2}}}}}},
      {RequestCode::controller_get_next_broker_id, {.next_broker_id = 4}},
      {RequestCode::clean_broker_data,
       {.code = ResponseCode::controller_not_leader, .remark = "r"}}};
  for (const auto& [code, response] : responses) {
    const SharedBytes frame = encode_controller_response({}, request_of(code), response);
    EXPECT_TRUE(decode_controller_response(code, command_in(frame)) == response)
        << static_cast<int>(code);
  }
}

TEST(ControllerProtocol, ALogEntryHasItsTypeAndThenJson) {
  const ControllerEvent event{ControllerEvent::Type::elect_master, "a", "", 2};
  const SharedBytes entry = encode_controller_event(event);
  const std::string json = R"({"brokerName":"a","newMasterBrokerId":2,"newMasterElected":true})";
  EXPECT_EQ(as_text(entry.span()), std::string("\0\3", 2) + json);
  EXPECT_TRUE(decode_controller_event(entry.span()) == event);
  EXPECT_FALSE(decode_controller_event(entry.span().first(entry.size() - 1)));
}

}  // namespace drydock::test::controller_protocol_test
