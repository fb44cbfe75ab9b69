#include "engine/fencing/agent_reservation.hpp"

namespace drydock {
namespace {

// To remove a peer whose key changes meanwhile. It does so at most twice in a row.
constexpr int kAttempts = 3;

bool is_left(FenceKey victim, const FenceView& view) {
  return view.peer && view.peer->plain() == victim.plain();
}

}  // namespace

ReservationType AgentReservation::type() const {
  if (bugs_.has(SeededBug::registrants_may_write))
    return ReservationType::write_exclusive_registrants;
  if (bugs_.has(SeededBug::shadow_may_not_read)) return ReservationType::exclusive_access;
  return ReservationType::write_exclusive;
}

Task<Result<FenceView>> AgentReservation::look() {
  Result<ReservationReport> report = co_await device_->report(worker_);
  if (!report) co_return report.error();
  FenceView view = view_of(*report, self_, device_->host_identifier());
  if (view.former && bugs_.has(SeededBug::trusts_listed_key)) view.own = view.former;
  co_return view;
}

Task<Result<void>> AgentReservation::set_key(std::optional<FenceKey> present, FenceKey key) {
  if (present) return device_->replace_key(worker_, present->packed(), key.packed());
  return register_durably(*device_, worker_, key.packed());
}

Task<Result<void>> AgentReservation::preempt(FenceKey key, FenceKey victim) {
  if (bugs_.has(SeededBug::plain_preempt))
    return device_->preempt(worker_, key.packed(), victim.packed(), type());
  return device_->preempt_and_abort(worker_, key.packed(), victim.packed(), type());
}

// It cannot write, so nothing of it is awaited. Devices differ in what they answer if it has gone.
Task<Result<void>> AgentReservation::remove_bystander(FenceKey key, FenceKey bystander) {
  const ReservationKey own = key.packed();
  const ReservationKey other = bystander.packed();
  Result<void> removed = co_await device_->preempt(worker_, own, other, type());
  if (!removed && removed.error() != ErrorCode::reservation_conflict) co_return removed;
  co_return Result<void>();
}

Task<Result<void>> AgentReservation::enrol(FenceKey key) {
  Result<FenceView> view = co_await look();
  if (!view) co_return view.error();
  if (view->holds()) co_return ErrorCode::reservation_conflict;
  Result<void> enrolled = co_await set_key(view->own, key);
  if (!enrolled || !view->former || view->former == view->holder) co_return enrolled;
  co_return co_await remove_bystander(key, *view->former);
}

// The device would refuse a stale key, too; but SPDK accepts the one that acquired.
Task<Result<FenceView>> AgentReservation::look_for(std::optional<FenceKey> victim) {
  Result<FenceView> view = co_await look();
  if (!view || !view->holder || bugs_.has(SeededBug::no_holder_check)) co_return view;
  const bool own = view->holds() && victim && view->holder->plain() == victim->plain();
  if (view->holder != victim && !own) co_return ErrorCode::reservation_conflict;
  co_return view;
}

Task<Result<void>> AgentReservation::claim(FenceKey key, std::optional<FenceKey> victim) {
  Result<FenceView> before = co_await look_for(victim);
  if (!before) co_return before.error();
  Result<void> enrolled = co_await set_key(before->own, key);
  if (!enrolled) co_return enrolled;
  Result<FenceView> view = co_await look_for(victim);  // See `mark_alone`.
  if (!view) co_return view.error();
  if (bugs_.has(SeededBug::no_holder_check)) victim = view->holder;
  if (!victim || (victim->same_node(key) && victim != view->former)) {
    const ReservationKey packed = key.packed();
    co_return co_await device_->acquire(worker_, packed, type());
  }
  // Given only the marked key, SPDK removes the holder and leaves the disk open to everybody, the
  // victim included. The plain key makes it pass the reservation on; other targets refuse that one.
  if (victim->processing) {
    const FenceKey plain = victim->plain();
    Result<void> passed = co_await preempt(key, plain);
    if (!passed && passed.error() != ErrorCode::reservation_conflict) co_return passed;
  }
  Result<void> preempted = co_await preempt(key, *victim);
  if (!preempted || !keeps_first_key_) co_return preempted;
  co_return co_await finish_claim(key, *victim);
}

// A victim that has set its bit at that moment has lost the reservation and kept its registration.
// Its `mark` fails; if this claim did too, nobody would go on.
Task<Result<void>> AgentReservation::finish_claim(FenceKey key, FenceKey victim) {
  for (int attempt = 0; attempt < kAttempts; ++attempt) {
    Result<FenceView> view = co_await look();
    if (!view) co_return view.error();
    if (!view->holds() || !is_left(victim, *view)) break;
    Result<void> removed = co_await preempt(key, *view->peer);
    if (!removed) co_return removed;
  }
  co_return Result<void>();
}

Task<Result<void>> AgentReservation::confirm(FenceKey key, std::optional<FenceKey> victim) {
  Result<FenceView> view = co_await look();
  if (view && !view->holder) {
    const ReservationKey packed = key.packed();
    Result<void> acquired = co_await device_->acquire(worker_, packed, type());
    if (!acquired) co_return acquired;
    Result<FenceView> again = co_await look();
    view = again;
  }
  if (!view) co_return view.error();
  if (view->holder != key || (victim && is_left(*victim, *view)))
    co_return ErrorCode::reservation_conflict;
  co_return Result<void>();
}

Task<Result<void>> AgentReservation::mark(FenceKey key) {
  Result<FenceView> view = co_await look();
  if (!view) co_return view.error();
  const bool never_claims = bugs_.has(SeededBug::no_fence) || bugs_.has(SeededBug::lease_alone);
  if (!view->own && !never_claims) co_return ErrorCode::reservation_conflict;
  if (keeps_first_key_ && view->holder) co_return co_await mark_alone(key, *view);
  co_return co_await set_key(view->own, key);
}

// The bit does not make the key stale that a peer is about to claim. So both change their key and
// then look: if this node then is the only registrant, whoever claims will see the bit. It removes
// the peer with its plain key, since that command may pass the reservation.
Task<Result<void>> AgentReservation::mark_alone(FenceKey key, FenceView view) {
  const FenceKey plain = key.plain();
  for (int attempt = 0; attempt < kAttempts && view.holds(); ++attempt) {
    if (view.peer) {
      Result<void> cleared = co_await set_key(view.own, plain);
      if (!cleared) co_return cleared;
      view.own = plain;
      Result<void> removed = co_await remove_bystander(plain, *view.peer);
      if (!removed) co_return removed;
    }
    Result<void> marked = co_await set_key(view.own, key);
    if (!marked) co_return marked;
    Result<FenceView> after = co_await look();
    if (!after) co_return after.error();
    view = *after;
    if (view.holds() && !view.peer) co_return Result<void>();
  }
  co_return ErrorCode::reservation_conflict;
}

Task<Result<void>> AgentReservation::unmark() {
  Result<FenceView> view = co_await look();
  if (!view) co_return view.error();
  if (!view->own || !view->own->processing) co_return Result<void>();
  const FenceKey plain = view->own->plain();
  co_return co_await set_key(view->own, plain);
}

}  // namespace drydock
