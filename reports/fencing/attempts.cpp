#include "reports/fencing/attempts.hpp"

#include <algorithm>

namespace drydock::reports {
namespace {

// One prober's way from the state Promoting to a broker that serves.
struct TakeoverAttempt {
  std::size_t node = 0;
  std::int64_t began_ns = 0;
  StageTimeline completed = {};
  FenceStep step = FenceStep::purge_before;  // The step in progress, or the one that failed.
  const FenceEvent* last_step = nullptr;     // The latest event step_ended.
  bool loading = false;
  const FenceEvent* end = nullptr;  // The event that ended the attempt, if any did.

  DetailedStage stage() const {
    if (step < FenceStep::check) return DetailedStage::fencing;
    if (step == FenceStep::check) return DetailedStage::file_system_check;
    if (step == FenceStep::mount) return DetailedStage::file_system_mount;
    return loading ? DetailedStage::store_recovery : DetailedStage::process_start;
  }

  void take(const FenceEvent& event) {
    using Kind = FenceEvent::Kind;
    const auto complete = [&](DetailedStage done) { completed.push_back({done, event.time_ns}); };
    switch (event.kind) {
      case Kind::marked:
      case Kind::purged: return complete(DetailedStage::fencing);
      case Kind::checked: return complete(DetailedStage::file_system_check);
      case Kind::mounted: return complete(DetailedStage::file_system_mount);
      case Kind::broker_loading: loading = true; return complete(DetailedStage::process_start);
      case Kind::step_ended:
        last_step = &event;
        step = event.outcome == StepOutcome::ok
                   ? static_cast<FenceStep>(static_cast<int>(event.step) + 1)
                   : event.step;
        return;
      case Kind::demoting:
        if (last_step != nullptr) step = last_step->step;
        [[fallthrough]];
      case Kind::prober_ended:
      case Kind::broker_serves: end = &event; return;
      default: return;
    }
  }

  // A step that the agent carried out counts as denied if the prober rejects its result.
  std::string_view outcome() const {
    if (end->kind == FenceEvent::Kind::prober_ended || last_step == nullptr) return "interrupted";
    return name_of(last_step->outcome == StepOutcome::ok ? StepOutcome::denied
                                                         : last_step->outcome);
  }
};

std::vector<TakeoverAttempt> attempts_in(std::span<const FenceEvent> events) {
  std::vector<TakeoverAttempt> attempts;
  std::array<std::size_t, 2> latest = {};  // By node: the index of its latest attempt, plus 1.
  for (const FenceEvent& event : events) {
    std::size_t& number = latest.at(event.node);
    if (event.kind == FenceEvent::Kind::promoting) {
      attempts.push_back({event.node, event.time_ns});
      number = attempts.size();
    } else if (number > 0 && attempts[number - 1].end == nullptr) {
      attempts[number - 1].take(event);
    }
  }
  return attempts;
}

// Adds the time for which the attempt's host was down before it. `before` gets the time until then.
void add_reboot(const FenceHistory& history, const std::vector<FaultFact>& faults,
                const TakeoverAttempt& attempt, DetailedStage before, StageTimeline& timeline) {
  const FaultFact* last = nullptr;
  for (const FaultFact& fault : faults) {
    const bool reboots = fault.kind == "host.power-loss" || fault.kind == "host.panic";
    if (!reboots || !fault.hits(history.hosts.at(attempt.node))) continue;
    if (fault.ended_ns < 0 || fault.ended_ns > attempt.began_ns) continue;
    if (last == nullptr || fault.ended_ns > last->ended_ns) last = &fault;
  }
  if (last == nullptr) return;
  const auto booted = std::ranges::find_if(history.events, [&](const FenceEvent& event) {
    return event.kind == FenceEvent::Kind::prober_started && event.node == attempt.node &&
           event.time_ns >= last->ended_ns;
  });
  if (booted == history.events.end()) return;
  timeline.push_back({before, last->began_ns});
  timeline.push_back({DetailedStage::fault_duration, last->ended_ns});
  timeline.push_back({DetailedStage::host_boot, booted->time_ns});
}

}  // namespace

std::vector<FailedAttempt> failed_attempts_in(const FenceHistory& history) {
  const auto served =
      std::ranges::find(history.events, FenceEvent::Kind::broker_serves, &FenceEvent::kind);
  std::vector<FailedAttempt> failed;
  for (const TakeoverAttempt& attempt : attempts_in({served, history.events.end()})) {
    if (attempt.end == nullptr || attempt.end->kind == FenceEvent::Kind::broker_serves) continue;
    failed.push_back({history.broker, history.hosts.at(attempt.node),
                      std::string(name_of(attempt.step)), std::string(attempt.outcome()),
                      attempt.end->time_ns});
  }
  return failed;
}

StageTimeline takeover_timeline(const FenceHistory& history, std::span<const FenceEvent> events,
                                const std::vector<FaultFact>& faults) {
  const FenceEvent& serves = events.back();
  StageTimeline timeline;
  if (events.front().kind == FenceEvent::Kind::yielding) {
    const auto stopped = std::ranges::find_if(events, [&](const FenceEvent& event) {
      return event.kind == FenceEvent::Kind::broker_ended && event.node == events.front().node;
    });
    if (stopped != events.end())
      timeline.push_back({DetailedStage::process_stop, stopped->time_ns});
  }
  std::vector<TakeoverAttempt> attempts = attempts_in(events);
  // An attempt that began after the successful one delayed nothing.
  while (!attempts.empty() && attempts.back().node != serves.node) attempts.pop_back();
  DetailedStage waiting = DetailedStage::failure_detection;
  for (const TakeoverAttempt& attempt : attempts) {
    const bool succeeded = &attempt == &attempts.back();
    const std::int64_t limit_ns = succeeded ? serves.time_ns : attempts.back().began_ns;
    add_reboot(history, faults, attempt, waiting, timeline);
    timeline.push_back({waiting, attempt.began_ns});
    for (const StageMark& mark : attempt.completed) {
      timeline.push_back({mark.stage, std::min(mark.until_ns, limit_ns)});
    }
    waiting = attempt.stage();
    if (succeeded) {
      waiting = attempt.loading ? DetailedStage::store_recovery : DetailedStage::process_start;
    }
  }
  timeline.push_back({waiting, serves.time_ns});
  return timeline;
}

}  // namespace drydock::reports
