// Pure: see the header.
#include "engine/fencing/machine.hpp"

#include <algorithm>

#include "engine/types/ensure.hpp"

namespace drydock {
namespace {

// Assumed: a host that has been repaired should not wait for days.
constexpr Duration kBackOffMax = Duration::s(3'600);

std::uint32_t highest_incarnation(const FenceView& view, const Leases& leases) {
  std::uint32_t highest = 0;
  for (const std::optional<FenceKey>& key : {view.own, view.peer, view.former}) {
    if (key) highest = std::max(highest, key->incarnation);
  }
  for (const std::optional<Lease>& lease : leases) {
    if (lease) highest = std::max(highest, lease->owner.incarnation);
  }
  return highest;
}

bool was_written(const std::optional<Lease>& lease) { return lease && lease->version > 0; }

}  // namespace

FenceKey FenceMachine::key() const {
  if (step_ == FenceStep::enrol && offers_) return key_.offer();
  const bool has_bit = !rules_.bugs.has(SeededBug::no_processing_bit) &&
                       !rules_.bugs.has(SeededBug::bit_in_lease_only);
  if (step_ != FenceStep::mark || !has_bit) return key_;
  FenceKey marked = key_;
  marked.processing = true;
  marked.round = static_cast<std::uint8_t>(version_ % FenceKey::kRounds);
  return marked;
}

Duration FenceMachine::patience() const {
  const bool is_routine = state() == FenceState::shadow || state() == FenceState::master;
  return is_routine || step_ == FenceStep::stop_service ? rules_.window() : rules_.step_timeout;
}

FenceFinding FenceMachine::take(const StepResult& result) {
  FenceFinding finding = FenceFinding::none;
  // A probe that fails says that this node is in trouble, not that its peer is.
  if (step_ == FenceStep::probe && result.outcome == StepOutcome::ok) {
    ENSURE(result.view.has_value());
    finding = judge_probe(*result.view, result.leases, result.now);
  }
  if (step_ == FenceStep::renew) finding = judge_renewal(result);
  if (finding == FenceFinding::wanted_back) yielded_ = Yielded{result.now, 0};
  if (finding == FenceFinding::vacant) judge_failback(result.now);
  const FenceState before = state();
  step_ = with_seeded_bugs(step_after(step_, result.outcome, finding), result.outcome);
  // The disk must not keep moving to a node whose link flaps, or that cannot serve.
  const bool offer_failed =
      offers_ && before == FenceState::promoting && state() == FenceState::demoting;
  if (finding == FenceFinding::cut_off || offer_failed) network_.penalise();
  if (state() != before) {
    misses_.reset();
    doubted_since_.reset();
    peer_back_.reset();
    renewed_ = result.now;
  }
  return finding;
}

FenceFinding FenceMachine::judge_probe(const FenceView& view, const Leases& leases,
                                       MonotonicTime now) {
  const bool same_claim = holder_ && view.holder && holder_->plain() == view.holder->plain();
  count_miss(view, leases);
  if (!is_unconfirmed(view, leases)) {
    doubted_since_.reset();
  } else if (!doubted_since_ || !same_claim) {
    doubted_since_ = now;
  }
  if (own(leases)) version_ = std::max(version_, own(leases)->version);
  // A holder keeps its key: SPDK knows it by the one with which it has acquired.
  key_.incarnation = view.holds() ? view.own->incarnation : highest_incarnation(view, leases) + 1;
  victim_ = view.holder;
  const bool fit = !view.holds() && is_fit_to_serve(now);
  const std::optional<Lease>& lease = peers(leases);
  offers_ = fit && rules_.health && lease && lease->wants_offer && lease->owner == view.holder;
  if (is_vacant(view, leases, now)) return FenceFinding::vacant;
  // A shadow may not write, so a key that keeps changing is its sign of life.
  const bool wants_disk = offers_ || (fit && preferred() && rules_.failback);
  const bool twice = view.former && view.former != view.holder && !view.holds();
  return !view.own || twice || wants_disk ? FenceFinding::unannounced : FenceFinding::none;
}

// A lease that is torn, or older than one seen before, is no progress.
void FenceMachine::count_miss(const FenceView& view, const Leases& leases) {
  bool moved = std::exchange(holder_, view.holder) != view.holder;
  if (const std::optional<Lease>& lease = peers(leases)) {
    const std::pair seen(lease->owner.incarnation, lease->version);
    moved = moved || seen > newest_;
    if (yielded_ && seen > newest_ && lease->state == LeaseState::serving)
      ++yielded_->peer_renewals;
    newest_ = std::max(newest_, seen);
  }
  misses_ = moved || !misses_ ? 0 : std::min(*misses_ + 1, rules_.recovery_misses);
}

bool FenceMachine::is_vacant(const FenceView& view, const Leases& leases, MonotonicTime now) const {
  const bool silent = *misses_ >= rules_.misses;
  if (!view.holder) return silent || (preferred() && std::ranges::none_of(leases, was_written));
  if (doubted_since_ && (!rules_.quiesce || now - *doubted_since_ < *rules_.quiesce)) return false;
  if (view.holder->same_node(key_)) return silent;  // Its peer has had a window to take over.
  if (view.holder != view.peer) return false;       // Somebody else's disk.

  const auto says = [&](LeaseState state) {
    const std::optional<Lease>& lease = peers(leases);
    return lease && lease->owner == view.holder && lease->version == newest_.second &&
           lease->state == state;
  };
  const bool recovers = rules_.bugs.has(SeededBug::bit_in_lease_only) ? says(LeaseState::processing)
                                                                      : view.holder->processing;
  if (recovers) return *misses_ >= rules_.recovery_misses;
  return silent || says(LeaseState::released);
}

// The victim of such a claim may have writes left that it has given up, and that its own claim
// would not wait for. Without `quiesce` it takes that risk, since nobody else will ever go on.
bool FenceMachine::is_unconfirmed(const FenceView& view, const Leases& leases) const {
  if (!(rules_.claims_wait || rules_.quiesce) || !view.holder) return false;
  if (view.holder->same_node(key_)) return !has_tenure(view, leases);
  return rules_.quiesce && view.holder == view.peer && newest_.first != view.holder->incarnation;
}

bool FenceMachine::has_tenure(const FenceView& view, const Leases& leases) const {
  return view.holder && own(leases) && own(leases)->owner == view.holder->plain();
}

bool FenceMachine::is_fenced(const FenceView& view, const Leases& leases) const {
  if (rules_.bugs.has(SeededBug::no_fence)) return false;
  if (!rules_.bugs.has(SeededBug::lease_alone)) return !view.holds();
  return peers(leases) && peers(leases)->owner.incarnation > key_.incarnation;
}

FenceFinding FenceMachine::judge_renewal(const StepResult& result) {
  if (result.view && is_fenced(*result.view, result.leases)) return FenceFinding::fenced;
  if (result.outcome != StepOutcome::ok) {
    return result.now - renewed_ >= rules_.window() ? FenceFinding::lapsed : FenceFinding::none;
  }
  renewed_ = result.now;
  ENSURE(result.view.has_value());
  // An offer that has not changed since the previous renewal may be that of a dead node.
  const std::optional<FenceKey> peer = result.view->peer;
  const bool moved = std::exchange(peer_, peer) != peer && peer;
  const bool offered =
      (moved && peer == peer->offer()) || rules_.bugs.has(SeededBug::yields_without_offer);
  if (offered && is_cut_off(result.now)) return FenceFinding::cut_off;
  return moved && is_wanted_back(result.now) ? FenceFinding::wanted_back : FenceFinding::none;
}

bool FenceMachine::is_fit_to_serve(MonotonicTime now) const {
  return !rules_.health || network_.connected(now) ||
         rules_.bugs.has(SeededBug::offers_while_cut_off);
}

bool FenceMachine::is_cut_off(MonotonicTime now) const {
  return rules_.bugs.has(SeededBug::yields_at_first_miss) ? network_.latest_round_failed()
                                                          : network_.cut_off(now);
}

bool FenceMachine::is_wanted_back(MonotonicTime now) {
  if (preferred() || !rules_.failback) return false;
  if (!peer_back_ || now - peer_moved_ > rules_.window()) peer_back_ = now;
  peer_moved_ = now;
  return now - *peer_back_ >= *failback_;
}

// A shadow may not write, so only a failback shows whether the preferred node can serve.
void FenceMachine::judge_failback(MonotonicTime now) {
  if (!yielded_) return;
  const Duration waited = std::max(*failback_, rules_.window());
  const bool lasted = rules_.interval * yielded_->peer_renewals >= waited;
  const Duration longer = std::min(std::max(waited, now - yielded_->at) * 2, kBackOffMax);
  failback_ = lasted ? *rules_.failback : std::max(longer, *rules_.failback);
  yielded_.reset();
}

std::optional<Lease> FenceMachine::last_lease(const FenceView& view, const Leases& leases) {
  if (!view.holds() || !has_tenure(view, leases)) return std::nullopt;
  key_ = view.own->plain();
  version_ = std::max(version_, own(leases)->version);
  return next_lease(LeaseState::released);
}

FenceStep FenceMachine::with_seeded_bugs(FenceStep next, StepOutcome outcome) const {
  using enum FenceStep;
  const SeededBugs& bugs = rules_.bugs;
  if (next == purge_before && bugs.has(SeededBug::no_first_purge)) next = claim;
  if (next == claim && (bugs.has(SeededBug::no_fence) || bugs.has(SeededBug::lease_alone)))
    return mark;
  if (next == confirm && bugs.has(SeededBug::no_confirming_report)) return mark;
  if (next == purge_after && bugs.has(SeededBug::no_second_purge)) return check;
  if (!bugs.has(SeededBug::mount_before_purge)) return next;
  if (step_ == purge_after) return start;
  if (step_ == mount && outcome == StepOutcome::ok) return purge_after;
  return next == purge_after ? check : next;
}

}  // namespace drydock
