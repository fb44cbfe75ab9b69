#include "scenarios/src/rocketmq/controller_lines.hpp"

#include "engine/raft/raft_types.hpp"
#include "scenarios/src/rocketmq/log_text.hpp"

namespace drydock::scenarios {
namespace {

std::int64_t number_after(std::string_view line, std::string_view mark) {
  return leading_number(text_after(line, mark).value_or(""));
}

std::int64_t address_after(std::string_view line, std::string_view mark) {
  return leading_address(text_after(line, mark).value_or(""));
}

// Returns one bit for each id in a text such as "1, 2]".
std::int64_t member_bits(std::string_view ids) {
  std::int64_t bits = 0;
  for (;;) {
    const std::int64_t id = leading_number(ids);
    if (id >= 0 && id < 63) bits |= std::int64_t{1} << id;
    const std::optional<std::string_view> rest = text_after(ids, ", ");
    if (!rest) return bits;
    ids = *rest;
  }
}

}  // namespace

// DLedgerController, JRaftControllerStateMachine and their heartbeat managers log these lines.
std::optional<LoggedEvent> ControllerLines::of_controller(std::string_view line) {
  if (line.contains(" change role to leader") || line.contains(" Start Leader, term=")) {
    return {{EventName::raft_role_changed, static_cast<std::int64_t>(RaftRole::leader), ++terms_}};
  }
  if (line.starts_with("WARN The broker channel ")) {
    return {{EventName::controller_broker_inactive, address_after(line, " R:"), 0}};
  }
  if (line.starts_with("INFO Channel ") && line.contains(" inactive, broker ")) {
    return {{EventName::controller_broker_inactive,
             address_after(line, line.contains(", addr:") ? ", addr:" : " R:"), 1}};
  }
  // DLedger logs this just before the commit, and jRaft on every controller after it.
  if ((line.contains("Event queue run event electMaster") ||
       line.starts_with("INFO elect master, ")) &&
      line.contains("Elected=true")) {
    return {{EventName::controller_master_elected, number_after(line, "masterEpoch="),
             address_after(line, "masterAddress='")}};
  }
  return std::nullopt;
}

// ReplicasManager and the classes of auto-switch replication log these lines.
std::optional<LoggedEvent> ControllerLines::of_broker(std::string_view line) {
  if (line.contains("Register state change to: CREATE_METADATA_FILE_DONE")) {
    return {{EventName::broker_identified, number_after(line, "brokerId=")}};
  }
  if (line.starts_with("INFO Change ha to master success")) {
    return {{EventName::broker_role_changed, number_after(line, "newMasterEpoch:"), 0}};
  }
  if (line.starts_with("INFO Begin to change to slave")) {
    return {{EventName::broker_role_changed, number_after(line, "newMasterEpoch="),
             number_after(line, " brokerId=")}};
  }
  if (line.starts_with("INFO SyncStateSet changed from ")) {
    return {{EventName::ha_sync_state_set_changed, ++set_changes_,
             member_bits(text_after(line, " to [").value_or(""))}};
  }
  if (line.starts_with("INFO Master transfer data to slave ")) {
    return {{EventName::ha_slave_acknowledged, number_after(line, "from offset:"),
             address_after(line, " to slave ")}};
  }
  return std::nullopt;
}

}  // namespace drydock::scenarios
