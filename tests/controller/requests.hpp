// Requests of the brokers of group "a". Broker N is on host N + 4 of a NetWorld.
#pragma once

#include "engine/controller/protocol.hpp"
#include "engine/wire/remoting_frame.hpp"

namespace drydock::test {

inline std::string address_of_broker(std::int64_t id) {
  return "10.0.0." + std::to_string(id + 5) + ":10911";
}

inline ControllerRequest request_of(RequestCode code, std::int64_t id = kNoBrokerId) {
  return {.code = code,
          .cluster_name = "c",
          .broker_name = "a",
          .broker_id = id,
          .broker_address = address_of_broker(id),
          .check_code = address_of_broker(id) + ";1"};
}

inline ControllerRequest alteration(ReplicaInfo known, std::set<std::int64_t> members) {
  ControllerRequest request = request_of(RequestCode::controller_alter_sync_state_set);
  request.replicas = std::move(known);
  request.replicas.sync_state_set = std::move(members);
  return request;
}

inline RemotingCommand command_in(const SharedBytes& frame) {
  FrameDecoder decoder;
  decoder.feed(ByteChain(frame));
  RemotingCommand command;
  ENSURE(decoder.next(command) == FrameDecoder::Step::command);
  return command;
}

}  // namespace drydock::test
