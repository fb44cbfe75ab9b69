#include "sim/traced/memory_file.hpp"

#include "sim/traced/process.hpp"

namespace drydock::sim::traced {
namespace {

// The pages that a program writes take real memory.
constexpr Word kWrittenBytesMax = Word{4} << 30;

}  // namespace

MemoryObject::MemoryObject(HostTables& host, mode_t its_permissions)
    : permissions(its_permissions), inode_(++host.last_inode) {}

void MemoryObject::resize(Word size) {
  fail_if(size < 0, EINVAL);
  fail_if(size > Tracee::kSharedBytes, EFBIG);
  check_real(ftruncate(descriptor(), size) == 0, "ftruncate");
  size_ = size;
}

void MemoryObject::write(Word offset, const SharedBytes& bytes) {
  unsupported_if(offset > kWrittenBytesMax - std::ssize(bytes),
                 "for more than 4 GiB of a file in memory");
  if (bytes.empty()) return;
  check_real(pwrite(descriptor(), bytes.data(), bytes.size(), offset) == std::ssize(bytes),
             "pwrite");
  size_ = std::max(size_, offset + std::ssize(bytes));
}

FileStatus MemoryObject::status() const {
  FileStatus status = numbered_status(S_IFREG | permissions, FileDevice::channel, inode_, size_);
  status.st_nlink = links;
  return status;
}

MemoryFile::MemoryFile(std::shared_ptr<MemoryObject> object, int its_flags)
    : OpenFile(its_flags), object_(std::move(object)) {
  shared_locks = object_->locks;
}

Task<SharedBytes> MemoryFile::read(Call& /*call*/, Word offset, Word length) {
  SharedBytes bytes = call_buffer(std::clamp<Word>(object_->size() - offset, 0, length));
  check_real(pread(object_->descriptor(), bytes.writable().data(), bytes.size(), offset) ==
                 std::ssize(bytes),
             "pread");
  co_return bytes;
}

Task<Word> MemoryFile::write(Call& call, Word& offset, SharedBytes bytes) {
  if ((flags & O_APPEND) != 0) offset = object_->size();
  call.process.supervisor.record(bytes.span());
  object_->write(offset, bytes);
  co_return std::ssize(bytes);
}

std::shared_ptr<OpenFile> open_in_memory(HostTables& host, const std::string& name, int flags,
                                         mode_t permissions) {
  const bool exists = host.memory_files.contains(name);
  fail_if(!exists && (flags & O_CREAT) == 0, ENOENT);
  fail_if(exists && (flags & O_CREAT) != 0 && (flags & O_EXCL) != 0, EEXIST);
  fail_if((flags & O_DIRECTORY) != 0, ENOTDIR);
  if (!exists) {
    const auto made = std::make_shared<MemoryObject>(host, permissions);
    made->links = 1;
    host.memory_files[name] = made;
  }
  const std::shared_ptr<MemoryObject>& object = host.memory_files.at(name);
  if ((flags & O_TRUNC) != 0) object->resize(0);
  return std::make_shared<MemoryFile>(object, flags);
}

}  // namespace drydock::sim::traced
