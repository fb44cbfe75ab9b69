// A group can be down for a producer without a record of a failed attempt. The gRPC client does not
// report its attempts, and no client tries a group that has left its route. This file infers such
// outages from the sends that the group did not acknowledge. A client uses its queues in turn, so a
// working group gets a send at regular intervals.
#pragma once

#include <cstdint>
#include <vector>

#include "reports/record/history.hpp"

namespace drydock::reports {

// Both lists have the times at which sends were invoked, and only those after the first fault.
struct MissedSends {
  // Each is the first of unusually many sends in a row that the group did not acknowledge.
  std::vector<std::int64_t> series_ns;
  // These found no route. With hidden attempts, they failed or another group acknowledged them
  // late.
  std::vector<std::int64_t> suspect_ns;
  // The group may have the topic and never acknowledged a send, so nobody knows whether it failed
  // them. The lists are empty then.
  bool unexplained = false;
  // The last of the series has not ended.
  bool is_open = false;
};

// Returns the sends of a producer that `group` has missed, if the producer uses the group.
MissedSends missed_sends(const History& history, std::uint32_t producer, std::int32_t group,
                         std::int64_t first_fault_ns);

// Returns true if a producer has sent since `since_ns`, and leaves out a group that it used before.
bool leaves_out_a_group(const History& history, std::int32_t groups, std::int64_t first_fault_ns,
                        std::int64_t since_ns);

}  // namespace drydock::reports
