#include "scenarios/src/ha/fenced/fence_witness.hpp"

#include "engine/fencing/lease_block.hpp"

namespace drydock::scenarios {

FenceWitness::FenceWitness(reports::FenceHistory history, const faults::Timeline& timeline,
                           Volume& disk, std::array<HostHandle*, 2> hosts)
    : history_(std::move(history)), timeline_(timeline), disk_(disk) {
  for (std::size_t node = 0; node < 2; ++node) {
    nodes_[node].host = hosts[node];
    history_.hosts[node] = hosts[node]->name();
    history_.addresses[node] = hosts[node]->address();
  }
  disk.watch(*this);
}

void FenceWitness::watch_leases(Volume& disk, std::int64_t offset_bytes) {
  disk.watch(*this);
  lease_disk_ = &disk;
  lease_offset_ = offset_bytes;
}

Observer& FenceWitness::tap(Observer& next, std::size_t node) {
  return taps_.emplace_back(*this, next, node);
}

void FenceWitness::note(Kind kind, std::size_t node) {
  history_.events.push_back({timeline_.now_ns(), kind, node});
  if (kind == Kind::holds) history_.events.back().answerable_to = nodes_[1 - node].answerable_to;
  if (kind == Kind::prober_ended) nodes_[node].state = FenceState::demoting;
}

// One command takes from one node and gives to the other: what is lost is written down first.
void FenceWitness::reservations_changed() {
  for (const bool gains : {false, true}) {
    for (std::size_t node = 0; node < 2; ++node) {
      Node& it = nodes_[node];
      const bool holds = disk_.held_by(*it.host);
      const bool may_write = disk_.writable_by(*it.host);
      if (holds == gains && std::exchange(it.holds, holds) != holds)
        note(holds ? Kind::holds : Kind::holds_no_more, node);
      if (may_write == gains && std::exchange(it.may_write, may_write) != may_write)
        note(may_write ? Kind::may_write : Kind::may_not_write, node);
    }
  }
}

void FenceWitness::written(const Volume& disk, std::uint32_t host, std::int64_t offset_bytes) {
  const std::int64_t inside = offset_bytes - lease_offset_;
  if (&disk != lease_disk_ || inside < 0 || inside >= kProbeAreaBytes) return;
  const std::size_t node = host == nodes_[0].host->number() ? 0 : 1;
  note(Kind::lease_written, node);
  history_.events.back().stuck_ns = disk_.oldest_hung_write(*nodes_[node].host).count_ns();
}

void FenceWitness::hear(std::size_t node, EventName name, std::int64_t a, std::int64_t b) {
  FenceState& state = nodes_[node].state;
  switch (name) {
    case EventName::fence_step:
      return step_ended(node, static_cast<FenceStep>(a), static_cast<StepOutcome>(b));
    case EventName::fence_shadow: state = FenceState::shadow; return;
    case EventName::fence_promoting:
      state = FenceState::promoting;
      return note(Kind::promoting, node);
    case EventName::fence_master: state = FenceState::master; return note(Kind::master, node);
    case EventName::fence_demoting:
      state = FenceState::demoting;
      if (static_cast<FenceFinding>(a) == FenceFinding::cut_off) note(Kind::cut_off, node);
      return note(static_cast<FenceFinding>(a) == FenceFinding::wanted_back ? Kind::yielding
                                                                            : Kind::demoting,
                  node);
    case EventName::store_appended:
      if (!history_.sync_flush) nodes_[node].answerable_to = a + b;
      return;
    case EventName::store_flushed:
      if (history_.sync_flush) nodes_[node].answerable_to = a;
      return;
    case EventName::store_recovery_finished:
      nodes_[node].answerable_to = a;
      return note(Kind::broker_recovered, node);
    case EventName::broker_loading: return note(Kind::broker_loading, node);
    case EventName::serving_started:
      if (!holds(1 - node)) note(Kind::broker_serves, node);
      return;
    default: return;
  }
}

void FenceWitness::step_ended(std::size_t node, FenceStep step, StepOutcome outcome) {
  nodes_[node].well = outcome == StepOutcome::ok;
  if (state_of(step) == FenceState::promoting) {
    note(Kind::step_ended, node);
    history_.events.back().step = step;
    history_.events.back().outcome = outcome;
  }
  if (outcome != StepOutcome::ok) return;
  if (step == FenceStep::mark) note(Kind::marked, node);
  if (step == FenceStep::purge_after) note(Kind::purged, node);
  if (step == FenceStep::check) note(Kind::checked, node);
  if (step == FenceStep::mount) note(Kind::mounted, node);
}

void FenceWitness::Tap::event(EventName name, std::int64_t a, std::int64_t b) {
  witness_.hear(node_, name, a, b);
  behind_.event(name, a, b);
}

}  // namespace drydock::scenarios
