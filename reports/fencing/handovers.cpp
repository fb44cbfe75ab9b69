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

bool isolates(const FaultFact& fault, const std::string& host) {
  const FaultFact inside{.target = fault.target.substr(0, fault.target.find(" from all others"))};
  return fault.kind == "net.partition" && fault.began_ns >= 0 && inside.hits(host);
}

std::int64_t isolated_ns(const FenceHistory& history, const std::vector<FaultFact>& faults,
                         std::int64_t until_ns) {
  std::int64_t longest = 0;
  const FenceEvent* moved = nullptr;
  const auto end_stay = [&](std::int64_t left_ns) {
    for (const FaultFact& fault : faults) {
      if (moved == nullptr || !isolates(fault, history.hosts.at(moved->node))) continue;
      const std::int64_t end_ns = fault.ended_ns < 0 ? left_ns : std::min(fault.ended_ns, left_ns);
      longest = std::max(longest, end_ns - std::max(fault.began_ns, moved->time_ns));
    }
  };
  for (const FenceEvent& event : history.events) {
    if (event.kind != FenceEvent::Kind::broker_serves) continue;
    if (moved != nullptr && moved->node == event.node) continue;
    end_stay(event.time_ns);
    moved = &event;
  }
  end_stay(until_ns);
  return longest > std::max(history.window_ns, history.handover_ns) ? longest : 0;
}

}  // namespace drydock::reports
