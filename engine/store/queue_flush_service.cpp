#include "engine/store/queue_flush_service.hpp"

#include <algorithm>
#include <limits>

namespace drydock {

namespace {

constexpr int kRoundsAtStop = 3;
constexpr int kRoundsExact = std::numeric_limits<int>::max();  // One for each file.
// With flushConsumeQueueLeastPages=0, the rounds between two thorough ones have this in place of a
// number of pages. They flush everything too, but do not set the checkpoint to what they covered.
constexpr std::int32_t kUnrecordedRound = std::numeric_limits<std::int32_t>::max();

std::int32_t pages_of_ordinary_round(const StoreConfiguration& store) {
  const bool unrecorded = store.flush_consume_queue_least_pages == 0 &&
                          store.behaviour.faithful(BehaviourSwitch::checkpoint_ahead_of_queues) &&
                          !store.behaviour.legacy_timing();
  return unrecorded ? kUnrecordedRound
                    : std::min(store.flush_consume_queue_least_pages, kUnrecordedRound - 1);
}

}  // namespace

QueueFlushService::QueueFlushService(Context& context, ConsumeQueues& queues,
                                     Checkpoint& checkpoint,
                                     const StoreConfiguration& configuration)
    : context_(context),
      queues_(queues),
      checkpoint_(checkpoint),
      worker_(context.workers.add("FlushConsumeQueueService")),
      behaviour_(configuration.behaviour),
      interval_(configuration.flush_interval_consume_queue),
      schedule_(configuration.flush_interval_consume_queue.count_ms(),
                configuration.flush_consume_queue_thorough_interval.count_ms(),
                pages_of_ordinary_round(configuration)) {}

void QueueFlushService::stop() {
  stop_.set();
  queues_.advanced().set();
}

Task<void> QueueFlushService::run() {
  schedule_.draw_phase(context_.random, "queue-flush", context_.clock.wall_now().count_ms());
  while (!stop_.is_set()) {
    const std::int32_t least_pages = co_await next_round();
    if (least_pages < 0) co_return;
    if (stop_.is_set()) break;
    const bool go_on = co_await flush(least_pages, 1);
    if (!go_on) co_return;
  }
  co_await flush(0, kRoundsAtStop);
}

Task<std::int32_t> QueueFlushService::next_round() {
  const Duration head_start = schedule_.take_head_start();
  const MonotonicTime start = context_.clock.now() - head_start;
  // RocketMQ sleeps first and then looks at the clock.
  const std::int64_t first_ms =
      context_.clock.wall_now().count_ms() + (interval_ - head_start).count_ms();
  const bool checkpoint_waits =
      behaviour_.has(ReleaseRule::checkpoint_has_offset) &&
      checkpoint_.dispatched_offset().value() > checkpoint_.fields().logics_offset;
  if (!queues_.has_unflushed() && !checkpoint_waits && !stop_.is_set()) {
    queues_.advanced().reset();
    Result<void> woken = co_await queues_.advanced().wait();
    if (!woken) co_return -1;
  }
  // The rounds that an idle service skipped found nothing to flush.
  const PollGrid grid(context_.clock, start, interval_);
  const MonotonicTime point = grid.next_after(context_.clock.now());
  const std::int32_t least_pages = schedule_.least_pages_of(first_ms, (point - start) / interval_);
  Result<void> stopped = co_await stop_.wait(point);
  const bool cancelled = !stopped && stopped.error().code() == ErrorCode::cancelled;
  co_return cancelled ? -1 : least_pages;
}

Task<bool> QueueFlushService::flush_all(Worker& worker) {
  Result<void> flushed = co_await flush_queues(worker, 0, kRoundsExact);
  co_return flushed.has_value();
}

Task<Result<void>> QueueFlushService::flush_queues(Worker& worker, std::int32_t least_pages,
                                                   int rounds) {
  Result<Mutex::Permit> alone = co_await flushing_.lock();
  if (!alone) co_return alone.error();
  // A further sync would succeed without the pages that the failed one gave up.
  if (failed_) co_return ErrorCode::io_error;
  Result<void> flushed = co_await queues_.flush(worker, least_pages, rounds);
  failed_ = !flushed && flushed.error().code() != ErrorCode::cancelled &&
            behaviour_.hardened(BehaviourSwitch::flush_error_advances_position);
  co_return flushed;
}

Task<bool> QueueFlushService::flush(std::int32_t least_pages, int rounds) {
  const bool recorded = least_pages != kUnrecordedRound;
  if (!recorded) least_pages = 0;
  // Units that are dispatched while we flush are not covered by it.
  const bool exact =
      least_pages == 0 && behaviour_.hardened(BehaviourSwitch::checkpoint_ahead_of_queues);
  // Since 5.5, only a periodic thorough flush advances the checkpoint, even if that flush fails.
  const bool by_offset =
      behaviour_.has(ReleaseRule::checkpoint_has_offset) && rounds != kRoundsAtStop;
  const PhysicalOffset covered = checkpoint_.dispatched_offset();
  const std::int64_t covered_ms =
      exact || by_offset ? checkpoint_.dispatched_ms() : checkpoint_.fields().logics_ms;
  if (exact) rounds = kRoundsExact;
  Result<void> flushed = co_await flush_queues(worker_, least_pages, rounds);
  if (!flushed && flushed.error().code() == ErrorCode::cancelled) co_return false;
  if (failed_ || least_pages > 0) co_return true;
  if (exact && !flushed) co_return true;
  if (recorded) checkpoint_.set_logics_ms(covered_ms);
  if (recorded && by_offset) checkpoint_.set_logics_offset(covered);
  Result<void> written = co_await checkpoint_.flush(worker_);
  co_return written || written.error().code() != ErrorCode::cancelled;
}

}  // namespace drydock
