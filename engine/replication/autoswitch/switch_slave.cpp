#include "engine/replication/autoswitch/switch_slave.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "engine/runtime/poll_grid.hpp"
#include "engine/types/present.hpp"

namespace drydock {
namespace {

constexpr std::size_t kFollowerReadBytes = std::size_t{4} << 20;
constexpr std::int64_t kFirstOffsetMax = std::int64_t{1} << 62;  // Offsets must not overflow.
constexpr Duration kFollowerConnectTimeout = Duration::s(5);
constexpr Duration kFollowerPause = Duration::s(5);
constexpr Duration kFailedHandshakePause = Duration::s(7);
// The thread checks its timers after each select(1000), which Linux ends about 1 ms late.
constexpr Duration kFollowerSelect = Duration::ms(1001);

}  // namespace

SwitchSlave::SwitchSlave(Context& context, const HaConfiguration& configuration,
                         MessageStore& store, ReplicaFiles& files)
    : context_(context),
      configuration_(configuration),
      store_(store),
      files_(files),
      worker_(context.workers.add("AutoSwitchHAClient")) {}

void SwitchSlave::set_master(std::optional<Endpoint> master) {
  if (std::exchange(master_, master) != master) master_changed_.set();
}

Duration SwitchSlave::time_to_stop() const {
  const MonotonicTime now = context_.clock.now();
  if (stream_ == nullptr || now - last_read_ < kFollowerSelect) return {};
  return PollGrid(context_.clock, last_read_, kFollowerSelect).next_after(now) - now;
}

Task<void> SwitchSlave::run(std::int64_t id, std::int32_t epoch) {
  id_ = id;
  epoch_ = epoch;
  received_epoch_ = -1;
  flushed_to_ = PhysicalOffset();
  while (!store_.truncation()) {
    master_changed_.reset();
    Duration pause = kFollowerPause;
    if (master_ && !flush_failed_) {
      const Duration after_connection = co_await follow();
      pause = after_connection;
    }
    stream_.reset();
    Result<void> woken = co_await master_changed_.wait(context_.clock.now() + pause);
    if (!woken && woken.error().code() == ErrorCode::cancelled) co_return;
  }
}

Task<Duration> SwitchSlave::follow() {
  const ConnectOptions options{.deadline = context_.clock.now() + kFollowerConnectTimeout};
  Result<std::unique_ptr<Stream>> connected =
      co_await context_.network.connect(present(master_), options);
  if (!connected) co_return kFollowerPause;
  stream_ = std::move(*connected);
  frames_ = SwitchFrameReader();
  shaking_hands_ = true;
  last_read_ = last_write_ = context_.clock.now();
  const ControlledConfiguration& controlled = configuration_.controlled;
  const SlaveHello hello{id_, controlled.sync_from_last_file, controlled.async_learner};
  Result<void> sent = co_await stream_->write(encode_frame(hello));
  for (bool open = sent.has_value(); open;) {
    const PollGrid grid(context_.clock, context_.clock.now(), kFollowerSelect);
    Deadline look = grid.next_after(last_read_ + configuration_.housekeeping_interval);
    if (!shaking_hands_) {
      look = std::min(look, grid.next_after(last_write_ + configuration_.heartbeat_interval));
    }
    Result<ByteChain> bytes = co_await stream_->read(kFollowerReadBytes, look);
    if (bytes) {
      last_read_ = context_.clock.now();
      frames_.feed(std::move(*bytes));
      const bool taken = co_await take_frames();
      if (!taken) co_return shaking_hands_ ? kFailedHandshakePause : kFollowerPause;
    } else if (bytes.error().code() != ErrorCode::timed_out) {
      break;
    }
    const MonotonicTime now = context_.clock.now();
    if (!bytes && now - last_read_ > configuration_.housekeeping_interval) co_return Duration();
    if (shaking_hands_ || now - last_write_ <= configuration_.heartbeat_interval) continue;
    const bool reported = co_await report();
    open = reported;
  }
  co_return kFollowerPause;
}

Task<bool> SwitchSlave::take_frames() {
  for (;;) {
    MasterFrame frame = frames_.decode_master_frame();
    if (std::holds_alternative<IncompleteFrame>(frame)) co_return true;
    auto* const hello = std::get_if<MasterHello>(&frame);
    auto* const transfer = std::get_if<LogTransfer>(&frame);
    if (hello != nullptr && shaking_hands_) {
      const bool taken = co_await take_hello(std::move(*hello));
      if (!taken) co_return false;
    } else if (transfer != nullptr && !shaking_hands_) {
      const bool taken = co_await take_transfer(std::move(*transfer));
      if (!taken) co_return false;
    } else {
      co_return refuse("it does not follow the protocol");
    }
  }
}

std::optional<PhysicalOffset> SwitchSlave::end_to_keep(const MasterHello& hello) const {
  const Epochs& own = files_.epochs();
  const PhysicalOffset end = store_.log_end();
  if (store_.configuration().bugs.has(SeededBug::slave_skips_truncation)) return end;
  const std::optional<PhysicalOffset> point = consistent_point(own, end, hello.epochs, hello.end);
  if (!hardened(BehaviourSwitch::epoch_history_has_gaps)) return own.empty() ? end : point;
  if (point || hello.epochs.empty()) return point;
  // The logs can only share what was written before the group had a controller.
  return std::min({end, own.empty() ? end : own.front().start, hello.epochs.front().start});
}

Task<bool> SwitchSlave::take_hello(MasterHello hello) {
  const std::int32_t known = std::max(epoch_, last_epoch(files_.epochs()));
  if (hardened(BehaviourSwitch::ha_follows_deposed_master) && last_epoch(hello.epochs) < known) {
    co_return refuse(fmt::format("its epoch is {}, but a master has been elected for epoch {}",
                                 last_epoch(hello.epochs), known));
  }
  const std::optional<PhysicalOffset> keep = end_to_keep(hello);
  if (!keep) co_return refuse("the two logs have no epoch in common; clear this broker's store");
  if (*keep < store_.log_end()) co_return truncate(*keep);

  const bool had_epochs = !files_.epochs().empty();
  Epochs epochs = std::move(hello.epochs);
  if (!hardened(BehaviourSwitch::epoch_history_has_gaps)) {
    epochs = files_.epochs();
    // Since 5.4.0, AutoSwitchHAClient removes epochs only if the log extends beyond `keep`. It
    // checks that after it has truncated the log, so it removes none.
    if (!store_.configuration().behaviour.has(ReleaseRule::slave_keeps_epochs)) {
      truncate_epochs(epochs, *keep);
    }
  }
  Result<void> saved = co_await files_.save_epochs(std::move(epochs));
  if (!saved) co_return false;
  shaking_hands_ = false;
  reported_ = store_.log_end();
  // The first report is otherwise a heartbeat, so replication starts 5 s after the handshake.
  if (had_epochs || reported_.value() == 0) co_return true;
  co_return co_await report();
}

// The store truncates its files while it is loaded, so the broker reopens it.
bool SwitchSlave::truncate(PhysicalOffset end) {
  context_.observer.event(EventName::ha_log_truncated, end.value(), store_.log_end().value());
  context_.observer.log(LogLevel::warning,
                        fmt::format("the master's log does not continue this one; truncating it "
                                    "from {} to {}",
                                    store_.log_end().value(), end.value()));
  store_.request_truncation(end);
  return false;
}

Task<bool> SwitchSlave::take_transfer(LogTransfer transfer) {
  const PhysicalOffset end = store_.log_end();
  if (end.value() != 0 && end != transfer.offset) {
    const bool deleted =
        transfer.offset > end && hardened(BehaviourSwitch::ha_ships_nothing_deleted);
    if (deleted) co_return truncate(PhysicalOffset());
    co_return refuse(fmt::format("it sends offset {}, but this log ends at {}",
                                 transfer.offset.value(), end.value()));
  }
  const std::int64_t start = transfer.offset.value();
  const bool starts_file = start % store_.configuration().mapped_file_size_commit_log == 0;
  if (end.value() == 0 && !transfer.body.empty() && (!starts_file || start > kFirstOffsetMax)) {
    co_return refuse(fmt::format(
        "no CommitLog file of this broker can begin at offset {}; check mappedFileSizeCommitLog",
        start));
  }
  const bool new_label =
      std::exchange(received_epoch_, transfer.epoch.epoch) != transfer.epoch.epoch;
  if (new_label && !hardened(BehaviourSwitch::epoch_history_has_gaps)) {
    Epochs epochs = files_.epochs();
    append_if_later(epochs, transfer.epoch);
    Result<void> saved = co_await files_.save_epochs(std::move(epochs));
    if (!saved) co_return false;
  }
  if (!transfer.body.empty()) {
    Result<void> appended =
        co_await store_.append_raw(worker_, transfer.offset, std::move(transfer.body));
    if (!appended) co_return false;
  }
  store_.confirm(transfer.confirmed);
  store_.save_confirm_offset(transfer.confirmed);
  if (store_.log_end() <= reported_) co_return true;
  co_return co_await report();
}

Task<bool> SwitchSlave::report() {
  const PhysicalOffset end = store_.log_end();
  if (hardened(BehaviourSwitch::ha_slave_acks_before_flush) && flushed_to_ < end) {
    const PhysicalOffset from = std::max(flushed_to_, store_.commit_log().min_offset());
    Result<void> flushed = co_await store_.sync_log(worker_, from, end);
    flush_failed_ = !flushed && flushed.error().code() != ErrorCode::cancelled &&
                    flushed.error().code() != ErrorCode::not_found;
    if (!flushed) co_return false;
    flushed_to_ = end;
  }
  reported_ = end;
  last_write_ = context_.clock.now();
  const SlaveReport frame{end};
  Result<void> written = co_await stream_->write(encode_frame(frame));
  co_return written.has_value();
}

bool SwitchSlave::refuse(const std::string& why) {
  context_.observer.event(EventName::peer_refused, stream_->peer().address);
  context_.observer.log(LogLevel::error, "a master was refused: " + why);
  return false;
}

}  // namespace drydock
