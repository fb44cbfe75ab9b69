#include "engine/replication/autoswitch/switch_link.hpp"

#include <fmt/format.h>

#include <utility>

#include "engine/runtime/poll_grid.hpp"
#include "engine/types/present.hpp"

namespace drydock {
namespace {

constexpr std::size_t kLinkReadBytes = 65'536;
constexpr Duration kLinkSelect = Duration::s(1);
constexpr Duration kLinkIdlePoll = Duration::ms(100);

}  // namespace

SwitchMaster::Link::Link(SwitchMaster& master, std::unique_ptr<Stream> stream, Worker& worker)
    : master_(master),
      context_(master.context_),
      store_(master.store_),
      stream_(std::move(stream)),
      worker_(worker),
      last_transfer_(context_.clock.now()),
      last_write_(context_.clock.now()) {}

Task<void> SwitchMaster::Link::read_frames() {
  SwitchFrameReader reader;
  for (;;) {
    const Deadline silence =
        context_.clock.now() + master_.configuration_.housekeeping_interval + kLinkSelect;
    Result<ByteChain> bytes = co_await stream_->read(kLinkReadBytes, silence);
    if (!bytes) co_return;
    reader.feed(std::move(*bytes));
    for (;;) {
      const SlaveFrame frame = reader.decode_slave_frame();
      if (std::holds_alternative<IncompleteFrame>(frame)) break;
      const bool taken = co_await take(frame);
      if (!taken) co_return;
    }
  }
}

Task<bool> SwitchMaster::Link::take(SlaveFrame frame) {
  const auto* const report = std::get_if<SlaveReport>(&frame);
  if (report != nullptr && slave_.id != 0) co_return take_report(report->end);
  const auto* const hello = std::get_if<SlaveHello>(&frame);
  if (hello == nullptr || acknowledged_) co_return refuse("it does not follow the protocol");
  if (master_.is_taken(hello->id, address())) {
    co_return refuse(fmt::format(
        "another broker has its id {}; clear the store of the one that was copied", hello->id));
  }
  slave_ = *hello;
  const MasterHello answer{store_.log_end(), master_.files_.epochs()};
  last_write_ = context_.clock.now();
  Result<void> written = co_await stream_->write(encode_frame(answer));
  co_return written.has_value();
}

bool SwitchMaster::Link::take_report(PhysicalOffset end) {
  if (end > store_.log_end() && master_.hardened(BehaviourSwitch::ha_report_beyond_end_counts)) {
    return refuse(fmt::format("it reports offset {}, but this log ends at {}", end.value(),
                              store_.log_end().value()));
  }
  acknowledged_ = end;
  reported_.set();
  context_.observer.event(EventName::ha_slave_acknowledged, end.value(), address());
  std::optional<MonotonicTime> caught_up;
  if (end >= log_end_at_transfer_) {
    caught_up = end == store_.log_end() ? context_.clock.now() : last_transfer_;
  }
  master_.slave_reported(*this, caught_up);
  return true;
}

bool SwitchMaster::Link::refuse(const std::string& why) {
  context_.observer.event(EventName::peer_refused, address());
  context_.observer.log(LogLevel::error, "a slave was refused: " + why);
  return false;
}

Task<void> SwitchMaster::Link::ship() {
  Result<void> reported = co_await reported_.wait();
  if (!reported) co_return;
  begin_transfer();
  for (;;) {
    const bool open = co_await ship_some();
    if (!open) co_return;
  }
}

void SwitchMaster::Link::begin_transfer() {
  const CommitLog& log = store_.commit_log();
  next_ = present(acknowledged_);
  context_.observer.check(RunProperty::slave_resumes_inside_log, next_.value() > 0);
  if (next_.value() == 0 && log.has_files()) {
    const std::int64_t file_bytes = store_.configuration().mapped_file_size_commit_log;
    const PhysicalOffset last_file = store_.log_end() - store_.log_end().value() % file_bytes;
    next_ = slave_.from_last_file ? last_file : log.min_offset();
  }
  const std::optional<std::size_t> index = entry_at(master_.files_.epochs(), next_);
  if (index) {
    enter_epoch(*index);
  } else if (!master_.hardened(BehaviourSwitch::epoch_history_has_gaps)) {
    context_.observer.log(LogLevel::error,
                          fmt::format("slave {} cannot catch up: no epoch contains its offset {}",
                                      slave_.id, next_.value()));
  }
}

void SwitchMaster::Link::enter_epoch(std::size_t index) {
  const Epochs& epochs = master_.files_.epochs();
  epoch_ = epochs[index];
  epoch_end_.reset();
  if (index + 1 < epochs.size()) epoch_end_ = epochs[index + 1].start;
}

std::int64_t SwitchMaster::Link::shippable() const {
  // RocketMQ ships nothing that was written before the first epoch, that is, before a migration.
  if (!epoch_ && !master_.hardened(BehaviourSwitch::epoch_history_has_gaps)) return 0;
  const bool flushed_only = master_.hardened(BehaviourSwitch::ha_ships_unflushed) &&
                            store_.configuration().flush_disk_type == FlushDiskType::sync_flush;
  const PhysicalOffset end = flushed_only ? store_.commit_log().flushed_to() : store_.log_end();
  const std::int32_t batch =
      std::min(master_.configuration_.transfer_batch_size, kTransferBytesMax);
  return std::min<std::int64_t>(end - next_, batch);
}

Task<bool> SwitchMaster::Link::ship_some() {
  ByteChain body;
  if (context_.clock.now() - last_write_ > master_.configuration_.heartbeat_interval) {
    co_return co_await send(std::move(body));
  }
  if (const CommitLog& log = store_.commit_log(); log.has_files() && next_ < log.min_offset()) {
    if (!std::exchange(stranded_, true)) {
      context_.observer.event(EventName::ha_slave_stranded, next_.value(),
                              log.min_offset().value());
    }
    // The gap makes a hardened slave start again with an empty log.
    if (master_.hardened(BehaviourSwitch::ha_ships_nothing_deleted)) next_ = log.min_offset();
  }
  // Since 5.3.4, a connection notices an epoch that has begun while it was open.
  if (epoch_ && !epoch_end_ &&
      store_.configuration().behaviour.has(ReleaseRule::link_notices_new_epoch)) {
    enter_epoch(entry_at(master_.files_.epochs(), epoch_->start).value_or(0));
  }
  std::int64_t length = shippable();
  if (length > 0 && epoch_end_ && next_ + length > *epoch_end_) {
    // As in RocketMQ, the frame that ends an epoch already has the label of the next one.
    length = *epoch_end_ - next_;
    enter_epoch(entry_at(master_.files_.epochs(), *epoch_end_).value_or(0));
    if (length <= 0) co_return co_await send(std::move(body));
  }
  if (length > 0) {
    Result<ByteChain> read = co_await store_.read_log(worker_, next_, length);
    if (!read && read.error().code() != ErrorCode::cancelled) {
      context_.observer.log(LogLevel::warning,
                            fmt::format("cannot read the log at offset {} for slave {}: {}",
                                        next_.value(), slave_.id, name_of(read.error().code())));
    }
    if (!read) co_return false;
    body = std::move(*read);
  }
  if (body.empty()) co_return co_await next_look();
  log_end_at_transfer_ = store_.log_end();
  last_transfer_ = context_.clock.now();
  co_return co_await send(std::move(body));
}

Task<bool> SwitchMaster::Link::send(ByteChain body) {
  const Epochs& epochs = master_.files_.epochs();
  const EpochEntry label = epoch_.value_or(epochs.empty() ? EpochEntry() : epochs.front());
  const LogTransfer transfer{next_, label, master_.confirm_offset()};
  next_ = next_ + static_cast<std::int64_t>(body.size());
  last_write_ = context_.clock.now();
  Result<void> written = co_await stream_->write(encode_frame(transfer, body));
  co_return written.has_value();
}

void SwitchMaster::Link::wake() {
  woken_ = true;
  store_.log_advanced().set();
}

// RocketMQ looks for data every 100 ms, and at once if a send waits for copies.
Task<bool> SwitchMaster::Link::next_look() {
  const PollGrid grid(context_.clock, context_.clock.now(), kLinkIdlePoll);
  const Deadline heartbeat =
      grid.next_after(last_write_ + master_.configuration_.heartbeat_interval);
  idle_ = true;
  while (!woken_ || shippable() <= 0) {
    const Deadline look =
        shippable() > 0 ? std::min(grid.next_after(context_.clock.now()), heartbeat) : heartbeat;
    store_.log_advanced().reset();
    Result<void> advanced = co_await store_.log_advanced().wait(look);
    if (advanced) continue;
    if (advanced.error().code() != ErrorCode::timed_out) co_return false;
    break;
  }
  idle_ = false;
  // A send whose message is not flushed yet still needs this link.
  woken_ = woken_ && next_ + shippable() < store_.log_end() && !stranded_;
  master_.set_.caught_up(slave_.id, context_.clock.now());
  co_return true;
}

}  // namespace drydock
