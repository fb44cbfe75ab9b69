#include "reports/rto/outage_timeline.hpp"

#include <algorithm>
#include <tuple>

namespace drydock::reports {
namespace {

using Detail = DetailedStage;

// Returns the incarnation whose start ended the outage, or null. That is the last master that began
// to serve during the outage. Without one, it is the last slave, if sends wait for a slave.
const BrokerLife* awaited_incarnation(const WayBack& way, const Outage& outage) {
  const BrokerLife* found = nullptr;
  for (const BrokerLife& life : way.lives) {
    if (life.serving_ns <= outage.fault.began_ns || life.serving_ns > outage.served_ns) continue;
    if (!life.master && outage.sends == Sends::wait_for_nobody) continue;
    if (found == nullptr ||
        std::tie(life.master, life.serving_ns) >= std::tie(found->master, found->serving_ns)) {
      found = &life;
    }
  }
  return found;
}

// Adds the time until `life` was launched. `previous` is the incarnation before it.
void add_launch(const BrokerLife& previous, const BrokerLife& life, const FaultFact& fault,
                StageTimeline& timeline) {
  const bool promoted = life.promoted_ns >= fault.began_ns;
  const bool signalled = previous.started_ns < fault.began_ns &&
                         (fault.kind == "process.kill" || fault.kind == "operator.restart" ||
                          fault.kind == "operator.upgrade");
  if (promoted) timeline.push_back({Detail::operator_delay, life.promoted_ns});
  if (life.power_back_ns >= fault.began_ns) {
    timeline.push_back({Detail::fault_duration, life.power_back_ns});
    timeline.push_back({Detail::host_boot, life.started_ns});
    return;
  }
  // Other faults end a process only through their consequences, or not at all.
  const Detail ending = promoted || signalled ? Detail::process_stop : Detail::fault_duration;
  timeline.push_back({ending, previous.exited_ns});
  timeline.push_back({Detail::restart_delay, life.started_ns});
}

// Adds the time until `life` served, or until it exited if it never did.
void add_start(const BrokerLife& life, StageTimeline& timeline) {
  const std::int64_t end_ns = life.serving_ns >= 0 ? life.serving_ns : life.exited_ns;
  timeline.push_back({Detail::process_start, life.loading_ns >= 0 ? life.loading_ns : end_ns});
  // The file system is mounted while the JVM starts, so only the remainder delays the broker.
  timeline.push_back({Detail::file_system_mount, std::min(life.mounted_ns, end_ns)});
  timeline.push_back({Detail::store_recovery, end_ns});
}

// Covers every incarnation of the same broker since the fault, up to `last`.
StageTimeline restart_timeline(const WayBack& way, const BrokerLife& last, const FaultFact& fault) {
  StageTimeline timeline;
  BrokerLife previous;
  for (const BrokerLife& life : way.lives) {
    if (life.broker != last.broker) continue;
    // What a slave did while the operator waited has not prolonged the outage.
    if (life.promoted_ns >= fault.began_ns) timeline.clear();
    if (life.started_ns >= fault.began_ns) add_launch(previous, life, fault, timeline);
    add_start(life, timeline);
    if (&life == &last) break;
    previous = life;
  }
  return timeline;
}

// Without a restart, writes resume because a fault ends or else because an operator intervenes.
StageMark end_of_cause(const std::vector<FaultFact>& faults, const Outage& outage) {
  StageMark ended{Detail::fault_duration, outage.fault.began_ns};
  StageMark intervened{Detail::operator_delay, outage.fault.began_ns};
  for (const FaultFact& fault : faults) {
    if (fault.breaks && fault.ended_ns <= outage.served_ns) {
      ended.until_ns = std::max(ended.until_ns, fault.ended_ns);
    } else if (!fault.breaks && fault.kind.starts_with("operator.") &&
               fault.began_ns <= outage.served_ns) {
      intervened.until_ns = std::max(intervened.until_ns, fault.began_ns);
    }
  }
  return ended.until_ns > outage.fault.began_ns ? ended : intervened;
}

}  // namespace

StageTimeline outage_timeline(const WayBack& way, const std::vector<FaultFact>& faults,
                              const Outage& outage, StageTimeline failover) {
  const BrokerLife* const life = awaited_incarnation(way, outage);
  StageTimeline timeline = std::move(failover);
  if (timeline.empty() && life != nullptr) timeline = restart_timeline(way, *life, outage.fault);
  if (timeline.empty()) timeline.push_back(end_of_cause(faults, outage));
  if (outage.producer_back_ns > timeline.back().until_ns)
    timeline.push_back({Detail::fault_duration, outage.producer_back_ns});

  const std::int64_t ready_ns = timeline.back().until_ns;
  // If the failover has waited for a slave, writes do not wait for the slaves that connect later.
  const bool has_slave = std::ranges::count(timeline, Detail::slave_resync, &StageMark::stage) > 0;
  if (outage.sends == Sends::wait_for_slave && !has_slave) {
    timeline.push_back(
        {Detail::slave_resync, first_in(way.slave_acks_ns, ready_ns, outage.served_ns)});
  }
  if (outage.through_proxy) {
    timeline.push_back({Detail::unknown, outage.served_ns});
    return timeline;
  }
  // After a pause or a partition has ended, the old route still works, so a change is a
  // coincidence.
  const bool old_route_works = life == nullptr && outage.fault.ended_ns >= 0 &&
                               outage.fault.ended_ns <= outage.served_ns &&
                               !outage.fault.kind.starts_with("operator.");
  if (old_route_works) return timeline;
  const std::int64_t route_ns = first_in(way.routes_ns, ready_ns, outage.served_ns);
  if (life != nullptr) {
    timeline.push_back({Detail::registration, std::min(life->registered_ns, route_ns)});
  }
  timeline.push_back({Detail::route_refresh, route_ns});
  return timeline;
}

}  // namespace drydock::reports
