// Switches a running store between a master's log, which takes puts, and a replica's log, which
// takes another broker's bytes.
#include <fmt/format.h>

#include "engine/store/message_store.hpp"

namespace drydock {

namespace {

constexpr Duration kRoleChangeWaitMax = Duration::s(5);
constexpr Duration kRoleChangePoll = Duration::ms(1);

}  // namespace

Task<Result<void>> MessageStore::become_replica() {
  ENSURE(!configuration_.has_transient_pool());
  puts_closed_ = true;
  if (configuration_.dledger) {  // The Raft log refuses the puts that have begun.
    set_replica(true);
    co_return Result<void>();
  }
  const Deadline deadline = context_.clock.now() + kRoleChangeWaitMax;
  Result<PhysicalOffset> appended = co_await log_.await_appends(deadline);
  if (!appended) {
    puts_closed_ = false;
    co_return appended.error();
  }
  set_replica(true);
  co_return Result<void>();
}

Task<Result<void>> MessageStore::drop_partial_record() {
  const Deadline deadline = context_.clock.now() + kRoleChangeWaitMax;
  while (!dispatch_.caught_up()) {
    if (context_.clock.now() >= deadline) co_return ErrorCode::timed_out;
    Result<void> slept = co_await sleep_for(context_.clock, kRoleChangePoll);
    if (!slept) co_return slept;
  }
  // Queues that lack entries would hand out the same queue offsets again.
  if (failed()) co_return ErrorCode::io_error;
  const PhysicalOffset end = dispatch_.position();
  const std::int64_t rest = log_.max_offset() - end;
  if (rest <= 0) co_return Result<void>();
  // A record is never longer than this and never spans two files, so anything else is damage.
  if (rest > record_bytes_max() + kBlankBytes || end < log_.files().last()->start) {
    context_.observer.log(
        LogLevel::error,
        fmt::format("the CommitLog is unreadable at {}, and {} bytes follow", end.value(), rest));
    co_return ErrorCode::io_error;
  }
  Result<void> dropped = co_await log_.drop_tail(worker_, end);
  dispatch_.start_at(end);
  co_return dropped;
}

void MessageStore::become_master() {
  for (const ConsumeQueue* const queue : queues_.by_name()) {
    // A queue without files keeps the offset that begin_queue_at gave it.
    if (queue->has_files()) {
      queue_offsets_.of(queue->topic(), queue->queue_id()).set(queue->max_offset());
    }
  }
  set_replica(false);
  puts_closed_ = false;
}

}  // namespace drydock
