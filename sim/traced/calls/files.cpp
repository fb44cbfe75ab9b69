// The size, durability and caching of open files.
#include "sim/traced/calls/table.hpp"
#include "sim/traced/memory_file.hpp"
#include "sim/traced/streams.hpp"

namespace drydock::sim::traced {
namespace {

// Returns the file of the first argument, or null if that is not on the simulated disk.
std::shared_ptr<SimulatedInode> on_disk(const Call& call) {
  fail_if((call.file(0)->flags & O_PATH) != 0, EBADF);
  return std::dynamic_pointer_cast<SimulatedInode>(call.file(0));
}

// Returns null unless the file exists only in memory.
MemoryObject* in_memory(const std::shared_ptr<OpenFile>& file) {
  const auto* const found = dynamic_cast<MemoryFile*>(file.get());
  return found == nullptr ? nullptr : &found->object();
}

// Returns the pages of the second and third argument. The length 0 reaches to the end of the file.
PageRange range_argument(const Call& call) {
  fail_if(call[1] < 0 || call[2] < 0, EINVAL);
  const bool to_end = call[2] == 0 || call[2] > INT64_MAX - kPageBytes - call[1];
  return to_end ? PageRange{call[1] / kPageBytes} : pages_of(call[1], call[2]);
}

Task<Word> sys_fsync(Call& call) {
  const std::shared_ptr<SimulatedInode> file = on_disk(call);
  if (in_memory(call.file(0)) != nullptr) co_return 0;
  fail_if(file == nullptr, EINVAL);
  const auto kind = call.number == SYS_fsync ? Mount::SyncKind::all : Mount::SyncKind::data;
  const PageRange whole;
  co_return co_await file->sync(call, whole, kind);
}

// sync(2) reports no error.
Task<Word> sys_sync(Call& call) {
  std::vector<std::shared_ptr<Mount>> mounts;
  if (call.number == SYS_sync) {
    mounts = call.process.paths.mounts();
  } else if (const std::shared_ptr<SimulatedInode> file = on_disk(call)) {
    mounts = {file->mount().shared_from_this()};
  }
  for (const std::shared_ptr<Mount>& mount : mounts) {
    co_await call.enter_file_call("file.sync");
    const Result<void> synced = co_await mount->sync_all(call.thread.worker);
    if (call.number == SYS_syncfs) co_return status_of(synced);
  }
  co_return 0;
}

Task<Word> sys_sync_file_range(Call& call) {
  const auto file = std::dynamic_pointer_cast<SimulatedFile>(on_disk(call));
  fail_if(file == nullptr, ESPIPE);
  const PageRange range = range_argument(call);
  const int steps = call.integer(3);
  if (steps == 0) co_return 0;
  unsupported_if((steps & SYNC_FILE_RANGE_WRITE) == 0, "without SYNC_FILE_RANGE_WRITE");
  if ((steps & SYNC_FILE_RANGE_WAIT_AFTER) != 0)
    co_return co_await file->sync(call, range, Mount::SyncKind::pages);
  unsupported_if(steps != SYNC_FILE_RANGE_WRITE, "with a wait only before the write");
  co_await call.enter_file_call("file.sync", file->name);
  file->mount().cache().start_writeback(file->inode(), range, WrittenFor::flusher);
  co_return 0;
}

Task<Word> resize(Call& call, std::shared_ptr<OpenFile> opened) {
  fail_if((opened->flags & O_PATH) != 0, EBADF);
  fail_if(!opened->writable(), EINVAL);
  if (is_report(*opened)) co_return 0;
  if (MemoryObject* const object = in_memory(opened)) {
    object->resize(call[1]);
    co_return 0;
  }
  const auto file = std::dynamic_pointer_cast<SimulatedInode>(opened);
  fail_if(file == nullptr, EINVAL);
  check_file_range(0, call[1]);
  co_await call.enter_file_call("file.resize", file->name);
  const Result<void> resized =
      co_await file->mount().truncate(file->inode(), call.thread.worker, call[1]);
  co_return status_of(resized);
}

Task<Word> sys_ftruncate(Call& call) { return resize(call, call.file(0)); }

Task<Word> sys_truncate(Call& call) {
  const Path path = call.path_at(AT_FDCWD, call[0]);
  const std::shared_ptr<OpenFile> opened =
      co_await call.process.paths.open(call, path, O_WRONLY, 0);
  co_return co_await resize(call, opened);
}

Task<Word> sys_fallocate(Call& call) {
  const std::shared_ptr<SimulatedInode> file = on_disk(call);
  fail_if(call[3] == 0, EINVAL);
  fail_if(!call.file(0)->writable(), EBADF);
  MemoryObject* const object = in_memory(call.file(0));
  fail_if(file == nullptr && object == nullptr, ENODEV);
  check_file_range(call[2], call[3]);
  // The simulated file system cannot punch holes, or keep blocks after the end of a file.
  if (call.integer(1) != 0) co_return -EOPNOTSUPP;
  if (object != nullptr) {
    object->resize(std::max(object->size(), call[2] + call[3]));
    co_return 0;
  }
  co_await call.enter_file_call("file.resize", file->name);
  const Result<void> allocated =
      co_await file->mount().allocate(file->inode(), call.thread.worker, call[2], call[3]);
  co_return status_of(allocated);
}

// The other kinds of advice are hints about read-ahead, which a kernel may ignore.
Word sys_fadvise64(Call& call) {
  const std::shared_ptr<SimulatedInode> file = on_disk(call);
  const int advice = call.number == SYS_readahead ? POSIX_FADV_WILLNEED : call.integer(3);
  fail_if(advice < 0 || advice > POSIX_FADV_NOREUSE, EINVAL);
  if (file == nullptr) return call.file(0)->seekable() ? 0 : -ESPIPE;
  Inode& inode = file->inode();
  PageRange range = range_argument(call);
  range.end = std::min(range.end, pages_of(0, inode.size).end);
  if (range.first >= range.end) return 0;
  if (advice == POSIX_FADV_WILLNEED) file->mount().will_need(inode, range);
  if (advice == POSIX_FADV_DONTNEED) {
    file->mount().cache().start_writeback(inode, range, WrittenFor::flusher);
    inode.drop_clean(range, CachedFile::Mapped::kept);
  }
  return 0;
}

}  // namespace

CallFamily file_calls() {
  return {
      {SYS_fsync, sys_fsync},
      {SYS_fdatasync, sys_fsync},
      {SYS_sync, sys_sync},
      {SYS_syncfs, sys_sync},
      {SYS_sync_file_range, sys_sync_file_range},
      {SYS_ftruncate, sys_ftruncate},
      {SYS_truncate, sys_truncate},
      {SYS_fallocate, sys_fallocate},
      {SYS_fadvise64, sys_fadvise64},
      {SYS_readahead, sys_fadvise64},
  };
}

}  // namespace drydock::sim::traced
