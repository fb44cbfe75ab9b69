// Divides an outage into its detailed stages. It uses only what a real RocketMQ cluster shows too:
// when processes started, served and exited, registrations, and changes of the client's route.
#pragma once

#include <cstdint>
#include <vector>

#include "reports/rto/stages.hpp"

namespace drydock::reports {

struct Outage {
  const FaultFact& fault;  // The fault that caused it.
  std::int64_t served_ns;  // When the SEND_OK that ended it arrived.
  Sends sends;
  bool through_proxy = false;  // That SEND_OK came through a proxy, which hides what it waited for.
  // When its producer first sent again, if the fault had ended that process. Otherwise -1.
  std::int64_t producer_back_ns = -1;
};

// Returns the timeline from the fault on. If an HA mode's own failover ended the outage, `failover`
// is the timeline until its broker served. Otherwise `failover` is empty.
StageTimeline outage_timeline(const WayBack& way, const std::vector<FaultFact>& faults,
                              const Outage& outage, StageTimeline failover);

}  // namespace drydock::reports
