// Checks whether one broker's files have the acked messages that its group serves.
#pragma once

#include <cstdint>
#include <limits>
#include <vector>

#include "reports/record/copy_audit.hpp"
#include "reports/record/final_store.hpp"
#include "reports/record/history.hpp"

namespace drydock::reports {

// One flag for each send, at the index of its key.
using KeySet = std::vector<bool>;

// Returns the messages to which a queue leads, and which are intact.
KeySet served_keys(const History& history, const FinalStore& store);

struct CopyDuty {
  const KeySet& served;  // By the group's final master.
  std::int32_t group = 0;
  // Earlier messages have expired on this broker, and later ones are still on their way to it.
  LogRange range = {0, std::numeric_limits<std::int64_t>::max()};
  // A restart would truncate the log here.
  std::int64_t recovered_to = std::numeric_limits<std::int64_t>::max();
};

// Fills in the counts. If messages are missing, it also sets the state and the detail.
void check_copy(const History& history, const CopyDuty& duty, const FinalStore& store,
                CopyAudit& audit);

}  // namespace drydock::reports
