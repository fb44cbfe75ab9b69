#include "sim/traced/simulated_file.hpp"

#include "sim/traced/process.hpp"

namespace drydock::sim::traced {

FileStatus inode_status(const Inode& inode, dev_t device) {
  const InodeRecord& record = inode.record;
  FileStatus status = plain_status(S_IFREG, inode.size);
  if (record.is_directory) status = plain_status(S_IFDIR, kPageBytes);
  if (record.special == SpecialFile::socket) status = plain_status(S_IFSOCK);
  if (record.special == SpecialFile::fifo) status = plain_status(S_IFIFO);
  if (record.special == SpecialFile::symbolic_link)
    status = plain_status(S_IFLNK | ACCESSPERMS, std::ssize(record.link_target));
  status.st_mode |= record.permissions;
  status.st_dev = device;
  status.st_ino = inode.number.value();
  status.st_nlink = inode.record.links;
  timespec modified = timespec_of(inode.modified().count_ns());
  if (modified.tv_nsec < 0) modified = {modified.tv_sec - 1, modified.tv_nsec + kSecondNs};
  status.st_atim = status.st_ctim = status.st_mtim = modified;
  return status;
}

void check_file_range(Word offset, Word length) {
  fail_if(offset < 0 || length < 0, EINVAL);
  fail_if(offset > kFilePagesMax * kPageBytes - length, EFBIG);
}

Task<Word> SimulatedInode::sync(Call& call, PageRange range, Mount::SyncKind kind) {
  co_await call.enter_file_call("file.sync", name);
  Task<Result<void>> syncing = mount().sync(*handle_, call.thread.worker, range, kind);
  const Result<void> synced = co_await call.process.supervisor.sync(inode(), std::move(syncing));
  co_return status_of(synced);
}

Task<SharedBytes> SimulatedFile::read(Call& call, Word offset, Word length) {
  co_await call.enter_file_call(nullptr);
  Result<ByteChain> found = co_await file_->read_at(call.thread.worker, offset, length);
  const ByteChain pieces = checked(std::move(found));
  SharedBytes bytes = call_buffer(std::ssize(pieces));
  pieces.copy_to(0, bytes.writable());
  co_return bytes;
}

Task<Word> SimulatedFile::write(Call& call, Word& offset, SharedBytes bytes) {
  co_await call.enter_file_call("file.write", name);
  Task<Word> writing =
      (flags & O_APPEND) != 0 ? append(call, offset, bytes) : write_at(call, offset, bytes);
  const Word count = co_await std::move(writing);
  if ((flags & O_DSYNC) == 0 || count == 0) co_return count;
  // Such a write makes only its own pages durable.
  const PageRange written = pages_of(offset, count);
  const auto kind = (flags & O_SYNC) == O_SYNC ? Mount::SyncKind::all : Mount::SyncKind::data;
  const Word synced = co_await sync(call, written, kind);
  fail_if(synced < 0, static_cast<int>(-synced));
  co_return count;
}

Task<Word> SimulatedFile::write_at(Call& call, Word offset, SharedBytes bytes) {
  check_file_range(offset, std::ssize(bytes));
  Supervisor& supervisor = call.process.supervisor;
  supervisor.record(bytes.span());
  const Word end_before = std::max(inode().size, offset);
  const Result<void> written = co_await supervisor.write(*file_, call.thread.worker, offset, bytes);
  // A write that fills the disk is short, and only the next one fails.
  const Word stored = inode().size - offset;
  if (status_of(written) == -ENOSPC && inode().size > end_before && stored < std::ssize(bytes))
    co_return stored;
  checked(written);
  co_return std::ssize(bytes);
}

// A write can wait between two pages, and no other append may use the file's size meanwhile.
Task<Word> SimulatedFile::append(Call& call, Word& offset, SharedBytes bytes) {
  struct Turn {
    RangeLocks& locks;
    ~Turn() { locks.release(this); }
  };
  const Turn turn{inode().locks};
  const RangeLock lock{.owner = &turn, .family = RangeLock::Family::append};
  while (turn.locks.conflict(lock) != nullptr) {
    Event changed;
    const WakeList::Entry entry(turn.locks.changes(), changed);
    const Result<void> woken = co_await changed.wait();
    checked(woken);
  }
  turn.locks.set(lock);
  offset = inode().size;
  co_return co_await write_at(call, offset, bytes);
}

SimulatedDirectory::SimulatedDirectory(InodeHandle handle, Paths& paths, const std::string& path,
                                       int its_flags)
    : SimulatedInode(std::make_shared<InodeHandle>(std::move(handle)), path, paths.device_of(path),
                     its_flags),
      paths_(paths) {}

std::string SimulatedDirectory::path() const {
  fail_if(inode().record.links == 0, ENOENT);
  unsupported_if(paths_.inode_at(name) != &inode(), "in a directory that has been renamed");
  return name;
}

Task<std::vector<DirectoryEntry>> SimulatedDirectory::list(Call& call) {
  co_await call.enter_file_call(nullptr);
  Result<std::vector<FileInfo>> files = co_await paths_.files.list(call.thread.worker, path());
  std::vector<DirectoryEntry> entries;
  for (const FileInfo& file : checked(std::move(files))) {
    if (const Inode* const found = paths_.inode_at(name + "/" + file.name))
      entries.push_back({file.name, inode_status(*found, 0)});
  }
  for (const auto& [child, is_directory] : paths_.given_names_in(name)) {
    if (std::ranges::count(entries, child, &DirectoryEntry::name) == 0)
      entries.push_back(  // readdir(3) skips an entry whose inode number is 0.
          {child, numbered_status(is_directory ? S_IFDIR : S_IFREG, FileDevice::real, 1, 0)});
  }
  // Linux lists names in the order of a hash, so a program must not rely on any order.
  call.process.random.shuffle(std::span(entries));
  co_return entries;
}

}  // namespace drydock::sim::traced
