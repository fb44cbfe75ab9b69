#include "engine/replication/classic/ha_slave.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "engine/runtime/poll_grid.hpp"

namespace drydock {

namespace {

constexpr std::size_t kSlaveReadBytes = 4 * 1024 * 1024;
constexpr Duration kConnectTimeout = Duration::s(5);
constexpr Duration kRetry = Duration::s(5);
// DefaultHAClient checks its timers after each select(1000), which Linux ends about 1 ms late. So
// five idle rounds exceed the 5 s heartbeat interval, and twenty exceed the 20 s limit of silence.
constexpr Duration kSlaveSelect = Duration::ms(1001);
constexpr Duration kLegacySlaveSelect = Duration::s(1);

}  // namespace

HaSlave::HaSlave(Context& context, HaConfiguration configuration, MessageStore& store)
    : context_(context),
      configuration_(std::move(configuration)),
      store_(store),
      worker_(context.workers.add("HAClient")),
      master_(configuration_.master_address),
      last_write_(context.clock.now()) {}

Task<void> HaSlave::run() {
  flushed_to_ = PhysicalOffset();  // A role change may have shortened the log since the last run.
  for (;;) {
    bool silent = false;
    if (master_ && !flush_failed_) {
      const bool timed_out = co_await follow();
      silent = timed_out;
    }
    const bool was_connected = stream_ != nullptr;
    stream_.reset();
    if (was_connected && store_.configuration().bugs.has(SeededBug::slave_connects_once)) co_return;
    // Only a failed connect, read or write is followed by a pause.
    if (silent && !store_.configuration().behaviour.legacy_timing()) continue;
    if (configuration_.has_acting_master()) {
      Result<void> woken = co_await woken_.wait(context_.clock.now() + kRetry);
      if (!woken && woken.error().code() == ErrorCode::cancelled) co_return;
      woken_.reset();
      continue;
    }
    Result<void> slept = co_await sleep_for(context_.clock, kRetry);
    if (!slept) co_return;
  }
}

Task<bool> HaSlave::follow() {
  const ConnectOptions options{.deadline = context_.clock.now() + kConnectTimeout};
  Result<std::unique_ptr<Stream>> connected = co_await context_.network.connect(*master_, options);
  if (!connected) co_return false;
  stream_ = std::move(*connected);
  frames_ = HaFrameReader();
  reported_ = store_.log_end();
  last_read_ = context_.clock.now();
  awaits_lineage_ = store_.keeps_lineage();
  if (awaits_lineage_) {
    last_write_ = context_.clock.now();
    Result<void> asked = co_await stream_->write(encode_ha_report(kHaLineageRequest));
    if (!asked) co_return false;
  }
  for (;;) {
    const MonotonicTime now = context_.clock.now();
    if (now - last_write_ > configuration_.heartbeat_interval) {
      const bool sent = co_await report();
      if (!sent) co_return false;
    }
    Result<ByteChain> bytes = co_await stream_->read(kSlaveReadBytes, next_look());
    if (bytes) {
      last_read_ = context_.clock.now();
      frames_.feed(std::move(*bytes));
      const bool good = co_await take_frames();
      if (!good) co_return false;
      continue;
    }
    if (bytes.error().code() != ErrorCode::timed_out) co_return false;
    const Duration silence = context_.clock.now() - last_read_;
    if (silence > configuration_.housekeeping_interval) {
      context_.observer.log(LogLevel::warning, "the master is silent; connection closed");
      co_return true;
    }
  }
}

MonotonicTime HaSlave::next_look() const {
  const bool legacy = store_.configuration().behaviour.legacy_timing();
  const PollGrid grid(context_.clock, context_.clock.now(),
                      legacy ? kLegacySlaveSelect : kSlaveSelect);
  return std::min(grid.next_after(last_write_ + configuration_.heartbeat_interval),
                  grid.next_after(last_read_ + configuration_.housekeeping_interval));
}

Task<bool> HaSlave::take_frames() {
  HaFrame frame;
  for (;;) {
    const HaFrameReader::Step step = frames_.next(frame);
    if (step == HaFrameReader::Step::need_more) co_return true;
    if (step == HaFrameReader::Step::fault) {
      context_.observer.log(LogLevel::error, "no frame of a master; connection closed");
      co_return false;
    }
    const bool taken = co_await take(std::move(frame));
    if (!taken) co_return false;
  }
}

Task<bool> HaSlave::check_lineage(HaFrame frame) {
  std::optional<Lineage> lineage = decode_lineage(frame.body.span());
  const PhysicalOffset end = store_.log_end();
  std::optional<PhysicalOffset> common;
  if (lineage) common = common_end(*lineage, store_.lineage(), end);
  if (!lineage || !common) {
    context_.observer.log(LogLevel::error,
                          "the master has a different log, so this slave does not follow it; "
                          "promote this slave, or clear its store");
    co_return false;
  }
  const PhysicalOffset records_end(store_.consume_queues().known_to());
  if (lost_flushed_data(*lineage, store_.lineage(), records_end)) {
    context_.observer.log(LogLevel::error,
                          "the master has lost messages that it had flushed, so this slave keeps "
                          "them and does not follow it; promote this slave, or clear its store");
    co_return false;
  }
  if (store_.configuration().bugs.has(SeededBug::slave_trusts_lengths)) common = end;
  // The master has deleted what would follow, so this log has to start again where the master's
  // does.
  if (*common < frame.offset) common = PhysicalOffset();
  if (*common < end) {
    context_.observer.log(
        LogLevel::warning,
        fmt::format("the master's log does not continue this one; truncating it from {} to {}",
                    end.value(), common->value()));
    store_.request_truncation(*common);
    co_return false;
  }
  Result<void> adopted = co_await store_.adopt_lineage(worker_, std::move(*lineage));
  if (!adopted) co_return false;
  awaits_lineage_ = false;
  const bool sent = co_await report();
  co_return sent;
}

Task<bool> HaSlave::take(HaFrame frame) {
  if (awaits_lineage_) {
    const bool follows = co_await check_lineage(std::move(frame));
    co_return follows;
  }
  const PhysicalOffset end = store_.log_end();
  if (end.value() != 0 && end != frame.offset) {
    context_.observer.log(LogLevel::error, "the master's offset " +
                                               std::to_string(frame.offset.value()) +
                                               " is not the end of this log, " +
                                               std::to_string(end.value()) + "; connection closed");
    co_return false;
  }
  if (store_.configuration().bugs.has(SeededBug::full_frame_loses_last_byte) &&
      std::ssize(frame.body) == configuration_.transfer_batch_size) {
    frame.body = SharedBytes::copy_of(frame.body.span());
    frame.body.writable().back() = std::byte();
  }
  if (!frame.body.empty()) {
    Result<void> appended =
        co_await store_.append_raw(worker_, frame.offset, std::move(frame.body));
    if (!appended && appended.error().code() == ErrorCode::cancelled) co_return false;
    // RocketMQ goes on. The next frame then shows the gap, but not to a log that is still empty.
    const Behaviour& behaviour = store_.configuration().behaviour;
    if (!appended && behaviour.hardened(BehaviourSwitch::ha_empty_slave_skips_files)) {
      context_.observer.log(LogLevel::error, "can't append to the log; connection closed");
      co_return false;
    }
  }
  if (store_.log_end() <= reported_) co_return true;
  const bool sent = co_await report();
  co_return sent;
}

Task<PhysicalOffset> HaSlave::safe_end() {
  const PhysicalOffset end = store_.log_end();
  if (store_.configuration().behaviour.faithful(BehaviourSwitch::ha_slave_acks_before_flush)) {
    co_return end;
  }
  if (!flush_failed_ && flushed_to_ < end) {
    const PhysicalOffset from = std::max(flushed_to_, store_.commit_log().min_offset());
    Result<void> flushed = co_await store_.sync_log(worker_, from, end);
    if (flushed) flushed_to_ = end;
    if (!flushed && flushed.error().code() != ErrorCode::cancelled) {
      flush_failed_ = true;
      context_.observer.log(LogLevel::error,
                            "a flush failed; once its connection ends this slave follows nobody");
    }
  }
  co_return flushed_to_;
}

Task<bool> HaSlave::report() {
  if (awaits_lineage_) {
    last_write_ = context_.clock.now();
    co_return true;
  }
  const PhysicalOffset safe = co_await safe_end();
  reported_ = safe;
  last_write_ = context_.clock.now();
  Result<void> written = co_await stream_->write(encode_ha_report(reported_));
  co_return written.has_value();
}

}  // namespace drydock
