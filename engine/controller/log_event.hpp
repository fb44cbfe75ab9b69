// Pure: the entries of the controllers' Raft log.
//
//   entry := type:i16 JSON-object
//
// For example, 00 03 {"brokerName":"a","newMasterBrokerId":2,"newMasterElected":true} makes broker
// 2 the master of group "a". An entry holds no epoch: the epochs advance when it is applied. An
// empty entry changes nothing.
//
// Source: EventSerializer and the other classes in org.apache.rocketmq.controller.impl.event.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "engine/types/bytes.hpp"

namespace drydock {

struct ControllerEvent {
  enum class Type : std::uint8_t {
    alter_sync_state_set = 1,   // `ids` is the new set.
    apply_broker_id = 2,        // It has every field except `ids`.
    elect_master = 3,           // `broker_id` is 0 if no master was elected.
    clean_broker_data = 5,      // If `ids` is empty, the whole group is removed.
    update_broker_address = 6,  // It has `broker_id` and `address`.
  };
  Type type = Type::elect_master;
  std::string broker_name;
  std::string cluster_name = {};
  std::int64_t broker_id = 0;
  std::string address = {};
  std::string check_code = {};
  std::set<std::int64_t> ids = {};
  friend bool operator==(const ControllerEvent&, const ControllerEvent&) = default;
};

SharedBytes encode_controller_event(const ControllerEvent& event);
// Returns nothing if the entry is empty, malformed or of an unknown type.
std::optional<ControllerEvent> decode_controller_event(std::span<const std::byte> entry);

}  // namespace drydock
