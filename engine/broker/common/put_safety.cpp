#include "engine/broker/common/put_safety.hpp"

namespace drydock {

// The flush and the copies are waited for at the same time; what the copies came to counts last.
Task<PutStatus> PutSafety::wait(PutResult placed, bool wait_store_ok) {
  if (configuration_.ha.dledger.enabled) co_return co_await wait_for_commit(placed);
  const std::int32_t copies = copies_awaited();
  if (!wait_store_ok || copies <= 1) {
    const PutStatus flushed = co_await store_.await_flush(placed, wait_store_ok);
    store_.put_ended(placed);
    co_return flushed;
  }
  const bool in_turn = blocks_thread();
  PutStatus flushed = PutStatus::put_ok;
  if (in_turn) {
    const PutStatus status = co_await store_.await_flush(placed, wait_store_ok);
    flushed = status;
  }
  const bool has_own_timeout =
      !configuration_.store.behaviour.has(ReleaseRule::copy_wait_uses_flush_timeout);
  const Deadline deadline =
      context_.clock.now() +
      (has_own_timeout ? configuration_.ha.slave_timeout : configuration_.store.sync_flush_timeout);
  const SeededBugs& bugs = configuration_.store.bugs;
  const std::int64_t bytes = bugs.has(SeededBug::copy_wait_ends_at_record_start) ? 0 : placed.bytes;
  ReplicaRequest request(placed.offset + bytes, copies, deadline);
  replication_.submit(request);
  if (!in_turn) {
    const PutStatus status = co_await store_.await_flush(placed, wait_store_ok);
    flushed = status;
  }
  Result<void> answered = co_await request.answered().wait();
  store_.put_ended(placed);
  if (!answered) co_return PutStatus::unknown_error;
  const bool replicated = request.answer() == ReplicaAnswer::replicated;
  if (!replicated && bugs.has(SeededBug::copy_timeout_told_as_refusal)) {
    co_return PutStatus::service_not_available;
  }
  if (request.answer() == ReplicaAnswer::no_slave) co_return PutStatus::slave_not_available;
  co_return replicated ? flushed : PutStatus::flush_slave_timeout;
}

bool PutSafety::blocks_thread() const {
  return configuration_.store.behaviour.has(configuration_.ha.dledger.enabled
                                                ? ReleaseRule::dledger_blocks_send_thread
                                                : ReleaseRule::put_blocks_send_thread);
}

// DLedgerCommitLog ignores waitStoreMsgOK and flushDiskType.
Task<PutStatus> PutSafety::wait_for_commit(PutResult placed) {
  constexpr Duration kQuorumTimeout = Duration::ms(2500);  // maxWaitAckTimeMs
  const Deadline deadline = context_.clock.now() + kQuorumTimeout;
  ReplicaRequest request(placed.offset + placed.bytes, configuration_.ha.copies_awaited(),
                         deadline);
  replication_.submit(request);
  Result<void> answered = co_await request.answered().wait(deadline);
  store_.put_ended(placed);
  if (answered && request.answer() == ReplicaAnswer::replicated) co_return PutStatus::put_ok;
  const Behaviour& behaviour = configuration_.store.behaviour;
  if (behaviour.hardened(BehaviourSwitch::dledger_timeout_is_error))
    co_return PutStatus::flush_slave_timeout;
  co_return behaviour.has(ReleaseRule::dledger_timeout_is_busy)
      ? PutStatus::os_page_cache_busy
      : PutStatus::in_sync_replicas_not_enough;
}

Task<PutStatus> PutSafety::wait_internal(PutResult placed) {
  const Behaviour& behaviour = configuration_.store.behaviour;
  if (behaviour.faithful(BehaviourSwitch::internal_writes_not_awaited) &&
      !configuration_.ha.dledger.enabled) {
    store_.put_ended(placed);
    co_return placed.status;
  }
  const PutStatus safe = co_await wait(placed, true);
  co_return safe;
}

std::int32_t PutSafety::copies_awaited() const {
  const StoreConfiguration& store = configuration_.store;
  if (store.bugs.has(SeededBug::ack_before_copy)) return 1;
  // The broker became a slave after the append, so nobody can confirm a copy any more.
  if (replication_.role() == BrokerRole::slave) return 2;
  if (configuration_.ha.waits_for_set(store.behaviour)) return 2;  // The set decides how many.
  return replication_.copies_needed(configuration_.ha.copies_awaited(store.behaviour));
}

}  // namespace drydock
