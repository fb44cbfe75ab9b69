#include "reports/fencing/handovers.hpp"

#include <algorithm>

namespace drydock::reports {

std::optional<std::int64_t> cause_of_handover(const FenceHistory& history, const FenceEvent& event,
                                              const std::vector<FaultFact>& faults) {
  const std::int64_t from_ns = event.time_ns - history.handover_ns;
  const std::int64_t until_ns = event.time_ns - history.handover_ns / 2;
  std::optional<std::int64_t> earliest;
  for (const FaultFact& fault : faults) {
    if (!fault.kind.starts_with("net.") || fault.began_ns < 0 || fault.began_ns > until_ns)
      continue;
    if (fault.ended_ns >= 0 && fault.ended_ns < from_ns) continue;
    earliest = std::min(fault.began_ns, earliest.value_or(fault.began_ns));
  }
  return earliest;
}

std::int64_t count_needless_handovers(const FenceHistory& history,
                                      const std::vector<FaultFact>& faults) {
  return std::ranges::count_if(history.events, [&](const FenceEvent& event) {
    return event.kind == FenceEvent::Kind::cut_off && !cause_of_handover(history, event, faults);
  });
}

}  // namespace drydock::reports
