#include "sim/traced/open_file.hpp"

#include "sim/pagecache/page_range.hpp"
#include "sim/traced/layout.hpp"

namespace drydock::sim::traced {

FileStatus plain_status(mode_t mode, Word size) {
  FileStatus status{};
  status.st_mode = mode;
  status.st_nlink = 1;
  status.st_uid = status.st_gid = kUserId;
  status.st_size = size;
  status.st_blksize = kPageBytes;
  status.st_blocks = pages_of(0, size).end * (kPageBytes / S_BLKSIZE);
  return status;
}

FileStatus numbered_status(mode_t mode, FileDevice device, ino_t inode, Word size) {
  FileStatus status = plain_status(mode, size);
  status.st_dev = static_cast<dev_t>(device);
  status.st_ino = inode;
  return status;
}

// The pool would keep a slab for every size below a page that was ever used.
SharedBytes call_buffer(Word length) {
  return SharedBytes::allocate(std::max(length, kPageBytes)).slice(0, length);
}

OpenFile::~OpenFile() {
  if (shared_locks != nullptr) shared_locks->release(this);
}

void DescriptorTable::close_all() {
  while (!entries_.empty()) close(entries_.begin()->first);
}

void DescriptorTable::close_for_exec() {
  for (auto next = entries_.begin(); next != entries_.end();) {
    const auto& [number, entry] = *next++;
    if (entry.close_on_exec) close(number);
  }
}

DescriptorTable::Entry* DescriptorTable::find(int number) {
  const auto found = entries_.find(number);
  return found == entries_.end() ? nullptr : &found->second;
}

DescriptorTable::Entry& DescriptorTable::at(int number) {
  if (Entry* const entry = find(number)) return *entry;
  throw CallError{EBADF};
}

int DescriptorTable::lowest_free(int from) const {
  for (auto used = entries_.find(from); used != entries_.end() && used->first == from; ++used)
    ++from;
  fail_if(static_cast<rlim_t>(from) >= limit_, EMFILE);
  return from;
}

int DescriptorTable::place(int number, std::shared_ptr<OpenFile> file, int flags) {
  fail_if(static_cast<rlim_t>(number) >= limit_, EBADF);
  if (entries_.contains(number)) close(number);
  entries_[number] = {std::move(file), (flags & O_CLOEXEC) != 0};
  return number;
}

void DescriptorTable::close(int number) {
  // Closing any descriptor of a file releases all of the process's record locks on it.
  if (RangeLocks* const locks = at(number).file->locks()) locks->release(this);
  entries_.erase(number);
}

}  // namespace drydock::sim::traced
