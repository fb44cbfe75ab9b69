// Derives the events of Controller mode from the lines that RocketMQ's controllers and brokers log.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "engine/types/events.hpp"

namespace drydock::scenarios {

struct LoggedEvent {
  EventName name;
  std::int64_t a = 0;
  std::int64_t b = 0;
};

// The lines do not state a Raft term or the epoch of a SyncStateSet. One object serves all servers
// of a run, and numbers these changes in the order in which it sees them.
class ControllerLines {
 public:
  std::optional<LoggedEvent> of_controller(std::string_view line);
  std::optional<LoggedEvent> of_broker(std::string_view line);

 private:
  std::int64_t terms_ = 0;
  std::int64_t set_changes_ = 0;
};

}  // namespace drydock::scenarios
