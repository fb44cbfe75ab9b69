// The gRPC client does not report where its attempts went, so no record says that a group has
// failed one. This file infers that from the sends that the group did not acknowledge. The client
// uses its queues in turn, so a working group gets a send at regular intervals.
#pragma once

#include <cstdint>
#include <vector>

#include "reports/record/history.hpp"

namespace drydock::reports {

// Both lists have the times at which sends were invoked, and only those after the first fault.
struct MissedSends {
  // Each is the first of unusually many sends in a row that the group did not acknowledge.
  std::vector<std::int64_t> series_ns;
  // These failed, or another group acknowledged them late. The group may have had an attempt.
  std::vector<std::int64_t> suspect_ns;
  // The group has the topic and never acknowledged a send, so nobody knows whether it failed them.
  // The lists are empty then.
  bool unexplained = false;
};

// Returns the sends of a producer with hidden attempts that `group` has missed, if it uses the
// group.
MissedSends missed_sends(const History& history, std::uint32_t producer, std::int32_t group,
                         std::int64_t first_fault_ns);

}  // namespace drydock::reports
