#include "engine/fencing/agent_reservation.hpp"

namespace drydock {

ReservationType AgentReservation::type() const {
  if (bugs_.has(SeededBug::registrants_may_write))
    return ReservationType::write_exclusive_registrants;
  if (bugs_.has(SeededBug::shadow_may_not_read)) return ReservationType::exclusive_access;
  return ReservationType::write_exclusive;
}

Task<Result<FenceView>> AgentReservation::look() {
  Result<ReservationReport> report = co_await device_->report(worker_);
  if (!report) co_return report.error();
  co_return view_of(*report, self_);
}

Task<Result<void>> AgentReservation::set_key(std::optional<FenceKey> present, FenceKey key) {
  if (present) return device_->replace_key(worker_, present->packed(), key.packed());
  return device_->register_key(worker_, key.packed(), PersistThroughPowerLoss::set);
}

Task<Result<void>> AgentReservation::preempt(FenceKey key, FenceKey victim) {
  if (bugs_.has(SeededBug::plain_preempt))
    return device_->preempt(worker_, key.packed(), victim.packed(), type());
  return device_->preempt_and_abort(worker_, key.packed(), victim.packed(), type());
}

Task<Result<void>> AgentReservation::enrol(FenceKey key) {
  Result<FenceView> view = co_await look();
  if (!view) co_return view.error();
  if (view->holds()) co_return ErrorCode::reservation_conflict;
  co_return co_await set_key(view->own, key);
}

Task<Result<void>> AgentReservation::claim(FenceKey key, std::optional<FenceKey> victim) {
  Result<FenceView> view = co_await look();
  if (!view) co_return view.error();
  if (bugs_.has(SeededBug::no_holder_check)) victim = view->holder;
  // The device would refuse a stale key, too; but SPDK accepts the one that acquired.
  if (view->holder && view->holder != victim) co_return ErrorCode::reservation_conflict;
  Result<void> enrolled = co_await set_key(view->own, key);
  if (!enrolled) co_return enrolled;
  if (!victim || victim->same_node(key)) {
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
  co_return co_await preempt(key, *victim);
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
  const bool victim_is_left = victim && view->peer && view->peer->plain() == victim->plain();
  if (view->holder != key || victim_is_left) co_return ErrorCode::reservation_conflict;
  co_return Result<void>();
}

Task<Result<void>> AgentReservation::mark(FenceKey key) {
  Result<FenceView> view = co_await look();
  if (!view) co_return view.error();
  const bool never_claims = bugs_.has(SeededBug::no_fence) || bugs_.has(SeededBug::lease_alone);
  if (!view->own && !never_claims) co_return ErrorCode::reservation_conflict;
  co_return co_await set_key(view->own, key);
}

Task<Result<void>> AgentReservation::unmark() {
  Result<FenceView> view = co_await look();
  if (!view) co_return view.error();
  if (!view->own || !view->own->processing) co_return Result<void>();
  const FenceKey plain = view->own->plain();
  co_return co_await set_key(view->own, plain);
}

}  // namespace drydock
