// Everything that a repeated run reported, kept for `drydock explain`.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "reports/record/history.hpp"
#include "reports/record/message_ledger.hpp"
#include "reports/record/run_result.hpp"
#include "reports/record/trace.hpp"

namespace drydock::reports {

// A TraceEvent that owns its names.
struct RecordedEvent {
  std::int64_t time_ns = 0;
  std::string host;
  std::string process;  // Empty if the event is the host's own.
  EventName name = EventName::count_;
  std::int64_t a = 0;
  std::int64_t b = 0;
};

struct RunRecording {
  RunResult result;
  History history;
  std::vector<RecordedEvent> events;  // In the order of time.
  // The remaining fields are about one message.
  std::vector<DeliveryRecord> deliveries;   // For each record, the first and the last delivery.
  std::int64_t offset = -1;                 // Where its record is in the CommitLog; -1 if unknown.
  std::vector<CopyHistory> copies;          // One per broker of `history`, or none if unknown.
  std::optional<FollowedMessage> followed;  // It is set for a message of the user's programs.
};

}  // namespace drydock::reports
