#include "reports/fencing/takeovers.hpp"

#include <algorithm>
#include <numeric>

#include "reports/fencing/attempts.hpp"
#include "reports/fencing/handovers.hpp"

namespace drydock::reports {
namespace {

using enum FenceEvent::Kind;

constexpr std::size_t kServiceStages = static_cast<std::size_t>(Stage::recover) + 1;

// Returns the stage of a takeover that contains a detailed stage.
Stage coarse_stage(DetailedStage stage) {
  switch (stage) {
    case DetailedStage::fencing: return Stage::fence;
    case DetailedStage::file_system_check: return Stage::check;
    case DetailedStage::file_system_mount: return Stage::mount;
    case DetailedStage::process_start:
    case DetailedStage::store_recovery: return Stage::recover;
    default: return Stage::detect;
  }
}

// Since a broker last came to serve.
struct Term {
  std::int64_t served_ns = -1;
  std::int64_t renewed_ns = -1;       // By its Master, for the last time.
  const FenceEvent* acted = nullptr;  // The first step towards the next one.
  // Its Master gave up the disk because of a network fault that began at this time.
  std::optional<std::int64_t> cut_off_ns = std::nullopt;
};

// The first fault since the last renewal; if that renewal was under way, the last one before it.
std::int64_t cause_of(const std::vector<FaultFact>& faults, const Term& term) {
  if (term.cut_off_ns) return std::max(*term.cut_off_ns, term.served_ns);
  const std::int64_t acted_ns = term.acted->time_ns;
  std::int64_t first_since = acted_ns;
  std::int64_t last_before = -1;
  for (const FaultFact& fault : faults) {
    if (!fault.breaks || fault.began_ns < term.served_ns) continue;
    if (fault.began_ns >= term.renewed_ns) {
      first_since = std::min(first_since, fault.began_ns);
    } else {
      last_before = std::max(last_before, fault.began_ns);
    }
  }
  return first_since < acted_ns || last_before < 0 ? first_since : last_before;
}

// Removes the marks that book no time after `at_ns`, and joins neighbours of the same stage.
StageTimeline simplified(const StageTimeline& timeline, std::int64_t at_ns) {
  StageTimeline marks;
  for (const StageMark& mark : timeline) {
    if (mark.until_ns <= at_ns) continue;
    if (!marks.empty() && marks.back().stage == mark.stage) marks.pop_back();
    marks.push_back(mark);
    at_ns = mark.until_ns;
  }
  return marks;
}

StageTimes spans_of(const StageTimeline& simple, std::int64_t at_ns) {
  StageTimes spans{};
  for (const StageMark& mark : simple) {
    spans[static_cast<std::size_t>(coarse_stage(mark.stage))] += mark.until_ns - at_ns;
    at_ns = mark.until_ns;
  }
  return spans;
}

struct Node {
  bool holds = false;
  bool runs = false;  // Its broker.
  bool serves = false;
  bool is_master = false;

  void take(const FenceEvent& event) {
    using Kind = FenceEvent::Kind;
    if (event.kind == Kind::holds || event.kind == holds_no_more) holds = event.kind == Kind::holds;
    if (event.kind == broker_started) runs = true;
    if (event.kind == broker_serves) serves = true;
    if (event.kind == broker_ended) runs = serves = false;
    if (leaves_state(event)) is_master = event.kind == master;
  }
};

// The longest time in [from_ns, until_ns] all through which the two nodes were so.
std::int64_t longest_time(const FenceHistory& history, std::int64_t from_ns, std::int64_t until_ns,
                          bool (*are_so)(Node, Node)) {
  std::array<Node, 2> nodes;
  std::int64_t longest = 0;
  const auto go_to = [&](std::int64_t time_ns) {
    if (!are_so(nodes[0], nodes[1])) from_ns = std::max(from_ns, time_ns);
    longest = std::max(longest, time_ns - from_ns);
  };
  for (const FenceEvent& event : history.events) {
    go_to(std::min(event.time_ns, until_ns));
    nodes[event.node].take(event);
  }
  go_to(until_ns);
  return longest;
}

}  // namespace

std::vector<FencedTakeover> takeovers_in(const FenceHistory& history,
                                         const std::vector<FaultFact>& faults) {
  std::vector<FencedTakeover> takeovers;
  std::array<bool, 2> is_master = {};
  Term term;
  for (const FenceEvent& event : history.events) {
    if (leaves_state(event)) is_master[event.node] = event.kind == master;
    if (term.acted == nullptr) {
      if (event.kind == lease_written && is_master[event.node]) term.renewed_ns = event.time_ns;
      if (event.kind == cut_off) term.cut_off_ns = cause_of_handover(history, event, faults);
      if (event.kind == promoting || event.kind == yielding) term.acted = &event;
    }
    if (event.kind != broker_serves || term.acted == nullptr) continue;
    if (term.served_ns >= 0) {
      const bool yielded = term.acted->kind == yielding;
      // One that ends where it began has failed, and is an outage like any other.
      const bool failback = yielded && event.node != term.acted->node;
      const std::int64_t began_ns = yielded ? term.acted->time_ns : cause_of(faults, term);
      const StageTimeline timeline =
          simplified(takeover_timeline(history, {term.acted, &event + 1}, faults), began_ns);
      takeovers.push_back({history.broker, history.hosts[event.node], failback, began_ns,
                           spans_of(timeline, began_ns), history.predicted_ns, timeline});
      if (term.cut_off_ns) takeovers.back().predicted_ns.front() = history.handover_ns;
    }
    term = {.served_ns = event.time_ns};
  }
  return takeovers;
}

std::int64_t masterless_ns(const FenceHistory& history, std::int64_t from_ns,
                           std::int64_t until_ns) {
  return longest_time(history, from_ns, until_ns, [](Node a, Node b) {
    return !(a.holds && a.serves) && !(b.holds && b.serves);
  });
}

std::int64_t unreserved_ns(const FenceHistory& history, std::int64_t until_ns) {
  return longest_time(history, 0, until_ns,
                      [](Node a, Node b) { return (a.runs || b.runs) && !a.holds && !b.holds; });
}

std::int64_t two_masters_ns(const FenceHistory& history, std::int64_t until_ns) {
  return longest_time(history, 0, until_ns,
                      [](Node a, Node b) { return a.is_master && b.is_master; });
}

std::int64_t sum_of(const StageTimes& spans) {
  return std::accumulate(spans.begin(), spans.end(), std::int64_t{0});
}

const FencedTakeover* longest_takeover(const FencingReport& report) {
  const FencedTakeover* longest = nullptr;
  for (const FencedTakeover& each : report.takeovers) {
    if (each.failback) continue;
    if (longest == nullptr || sum_of(each.stages_ns) > sum_of(longest->stages_ns)) longest = &each;
  }
  return longest;
}

StageTimeline timeline_of_takeovers(const FencingReport& report,
                                    const std::vector<FaultFact>& faults, std::int64_t fault_ns,
                                    std::int64_t served_ns) {
  const auto ended_ns = [](const FencedTakeover& each) {
    return each.began_ns + sum_of(each.stages_ns);
  };
  const FencedTakeover* last = nullptr;
  for (const FencedTakeover& each : report.takeovers) {
    if (ended_ns(each) <= fault_ns || ended_ns(each) > served_ns) continue;
    if (last == nullptr || ended_ns(each) > ended_ns(*last)) last = &each;
  }
  StageTimeline timeline;
  for (const FencedTakeover& each : report.takeovers) {
    if (last == nullptr || each.broker != last->broker || &each > last) continue;
    timeline.insert(timeline.end(), each.timeline.begin(), each.timeline.end());
  }
  for (const FaultFact& fault : faults) {
    if (timeline.empty() || !isolates(fault, last->host) || fault.ended_ns > served_ns) continue;
    if (fault.ended_ns > timeline.back().until_ns)
      timeline.push_back({DetailedStage::fault_duration, fault.ended_ns});
  }
  return timeline;
}

void put_stage_ends(const FencingReport& report, std::int64_t fault_ns, std::int64_t served_ns,
                    StageTimes& ends) {
  std::int64_t latest_ns = fault_ns;
  for (const FencedTakeover& each : report.takeovers) {
    const std::int64_t ended_ns = each.began_ns + sum_of(each.stages_ns);
    if (ended_ns <= latest_ns || ended_ns > served_ns) continue;
    latest_ns = each.began_ns;
    for (std::size_t stage = 0; stage < kServiceStages; ++stage) {
      latest_ns += each.stages_ns[stage];
      ends[stage] = latest_ns;
    }
  }
}

}  // namespace drydock::reports
