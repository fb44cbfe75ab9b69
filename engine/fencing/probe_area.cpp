#include "engine/fencing/probe_area.hpp"

#include "engine/fencing/lease_block.hpp"

namespace drydock {

ProbeArea::ProbeArea(Context& context, std::unique_ptr<BlockDevice> device, ProbePlace place)
    : context_(context),
      device_(std::move(device)),
      place_(std::move(place)),
      worker_(context.workers.add("probe")),
      thread_(context.scope) {}

Task<Result<Leases>> ProbeArea::read(Deadline deadline) {
  Task<Result<void>> work = read_blocks();
  Result<void> done = co_await on_thread(std::move(work), deadline);
  if (!done) co_return done.error();
  co_return leases_;
}

Task<Result<void>> ProbeArea::write(Lease lease, Deadline deadline) {
  return on_thread(write_block(lease), deadline);
}

Task<Result<void>> ProbeArea::prove_data_path(Deadline deadline) {
  return on_thread(write_canaries(), deadline);
}

Task<Result<void>> ProbeArea::write_canaries() {
  const SharedBytes block = SharedBytes::zeros(kLeaseBlockBytes);
  Result<void> written = co_await write_file(place_.canary_file, 0, block);
  if (!written || place_.second_canary_file.empty()) co_return written;
  co_return co_await write_file(place_.second_canary_file, 0, block);
}

Task<void> ProbeArea::close() { co_await thread_.join(); }

Task<Result<void>> ProbeArea::on_thread(Task<Result<void>> work, Deadline deadline) {
  Result<Mutex::Permit> turn = co_await turn_.lock(deadline);
  if (!turn) co_return turn.error();
  const auto job = std::make_shared<Job>();
  thread_.spawn(finish(std::move(work), job, std::move(*turn)));
  Result<void> ended = co_await job->done.wait(deadline);
  if (!ended) co_return ended;
  co_return job->result;
}

Task<void> ProbeArea::finish(Task<Result<void>> work, std::shared_ptr<Job> job,
                             Mutex::Permit turn) {
  Result<void> result = co_await std::move(work);
  job->result = result;
  job->done.set();
  turn.release();
}

Task<Result<void>> ProbeArea::read_blocks() {
  Result<SharedBytes> blocks =
      co_await device_->read(worker_, place_.offset_bytes, kProbeAreaBytes);
  if (!blocks) co_return blocks.error();
  leases_[0] = decode_lease(blocks->span());
  leases_[1] = decode_lease(blocks->span().subspan(kLeaseBlockBytes));
  if (place_.pinned_file.empty() || leases_[0] || leases_[1]) co_return Result<void>();
  if (!std::exchange(moved_, true)) {
    context_.observer.log(
        LogLevel::error,
        place_.pinned_file + " is not where it was pinned: no takeover is possible");
  }
  co_return ErrorCode::not_found;
}

Task<Result<void>> ProbeArea::write_block(Lease lease) {
  const std::int64_t offset = lease.owner.node * kLeaseBlockBytes;
  const SharedBytes block = encode_lease(lease);
  if (!place_.pinned_file.empty()) {
    if (lease.state == LeaseState::serving)
      co_return co_await write_file(place_.pinned_file, offset, block);
    Result<void> still_there = co_await read_blocks();
    if (!still_there) co_return still_there;
  }
  co_return co_await device_->write(worker_, place_.offset_bytes + offset, block,
                                    WriteDurability::force_unit_access);
}

// Opened each time: an open file would keep the disk from being unmounted.
Task<Result<void>> ProbeArea::write_file(std::string path, std::int64_t offset, SharedBytes block) {
  const OpenOptions options{.create = Create::if_missing, .caching = Caching::direct};
  Result<std::unique_ptr<File>> opened = co_await context_.files.open(worker_, path, options);
  if (!opened) co_return opened.error();
  File& file = **opened;
  Result<void> written = co_await file.write_at(worker_, offset, block);
  if (!written) co_return written;
  Result<void> synced = co_await file.sync_all(worker_);
  if (!synced) co_return synced;
  Result<ByteChain> again = co_await file.read_at(worker_, offset, kLeaseBlockBytes);
  if (!again) co_return again.error();
  co_return Result<void>();
}

}  // namespace drydock
