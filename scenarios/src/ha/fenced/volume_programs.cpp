#include "scenarios/src/ha/fenced/volume_programs.hpp"

#include "engine/fencing/lease_block.hpp"
#include "scenarios/src/workload/disk_tenant.hpp"

namespace drydock::scenarios {
namespace {

constexpr std::int64_t kScanBytes = 128 << 10;
constexpr std::int64_t kFileBlockBytes = 4'096;
constexpr std::size_t kDirtyBytes = 256 << 10;
constexpr OpenOptions kDirect{.create = Create::if_missing, .caching = Caching::direct};
constexpr OpenOptions kBuffered;

Task<Result<void>> make_file(Context& context, Worker& worker, std::string path,
                             SharedBytes bytes) {
  Result<std::unique_ptr<File>> file = co_await context.files.open(worker, path, kDirect);
  if (!file) co_return file.error();
  Result<void> written = co_await (*file)->write_at(worker, 0, bytes);
  if (!written) co_return written;
  co_return co_await (*file)->sync_all(worker);
}

}  // namespace

Task<void> pin_lease_file(Context& context, HostControl& host, VolumeGrant volume,
                          std::function<void()> pinned) {
  Worker& worker = context.workers.add("main");
  const MountOptions options;
  Result<void> mounted = co_await host.mount(worker, volume.device, volume.mount_point, options);
  ENSURE(mounted.has_value());
  ByteChain leases(encode_lease(Lease()));
  leases.append(encode_lease(Lease()));
  Result<void> made =
      co_await make_file(context, worker, volume.mount_point + kPinnedFile, leases.flatten());
  ENSURE(made.has_value());
  pinned();
  Result<void> unmounted = co_await host.unmount(worker, volume.mount_point);
  ENSURE(unmounted.has_value());
}

Task<void> move_lease_file(Context& context, std::string path) {
  Worker& worker = context.workers.add("main");
  Result<std::unique_ptr<File>> file = co_await context.files.open(worker, path, kDirect);
  if (!file) co_return;
  Result<ByteChain> leases = co_await (*file)->read_at(worker, 0, kProbeAreaBytes);
  if (!leases) co_return;
  const std::string copy = path + ".moved";
  Result<void> made = co_await make_file(context, worker, copy, leases->flatten());
  if (!made) co_return;
  [[maybe_unused]] Result<void> renamed = co_await context.files.rename(worker, copy, path);
}

Task<void> scan_device(Context& context, std::string device, std::int64_t bytes,
                       std::function<bool()> goes_on) {
  Worker& worker = context.workers.add("main");
  Result<std::unique_ptr<File>> file = co_await context.files.open(worker, device, kBuffered);
  for (std::int64_t at = 0; file && at < bytes && goes_on(); at += kScanBytes) {
    Result<ByteChain> read = co_await (*file)->read_at(worker, at, kScanBytes);
    if (!read) co_return;
  }
}

Task<void> dirty_device(Context& context, std::string device, std::int64_t offset_bytes) {
  Worker& worker = context.workers.add("main");
  Result<std::unique_ptr<File>> file = co_await context.files.open(worker, device, kBuffered);
  if (!file) co_return;
  const SharedBytes zeros = SharedBytes::zeros(kDirtyBytes);
  [[maybe_unused]] Result<void> written = co_await (*file)->write_at(worker, offset_bytes, zeros);
}

Task<void> fill_volume(Context& context, std::string path, std::int32_t used_percent) {
  Worker& worker = context.workers.add("tenant");
  Result<std::unique_ptr<File>> file = co_await context.files.open(worker, path, kDirect);
  if (!file) co_return;
  // The file's own metadata needs blocks too, so the last ones are taken in smaller steps.
  std::int64_t size = 0;
  for (std::int64_t step = INT64_MAX; step > 0;) {
    Result<SpaceInfo> space = co_await context.files.space(worker, path);
    if (!space) co_return;
    step = std::min(step, bytes_to_take(*space, used_percent));
    if (step == 0) break;
    Result<void> taken = co_await (*file)->allocate(worker, size, step);
    if (taken) {
      size += step;
    } else {
      step = step / 2 / kFileBlockBytes * kFileBlockBytes;
    }
  }
  [[maybe_unused]] Result<void> synced = co_await (*file)->sync_all(worker);
}

}  // namespace drydock::scenarios
