// Files that exist only in memory: those of /dev/shm and memfd_create(2), and System V segments.
// Each is a real memfd of the tracer, so the real kernel shares its pages between processes. No
// fault of a disk reaches them, and a reboot discards them.
#pragma once

#include "sim/traced/host_tables.hpp"
#include "sim/traced/open_file.hpp"
#include "sim/traced/real_handles.hpp"

namespace drydock::sim::traced {

class MemoryObject {
 public:
  MemoryObject(HostTables& host, mode_t its_permissions);

  int descriptor() const { return memory_.get(); }
  // Returns a name by which a child of the tracer can open it.
  std::string real_path() const { return path_of_own(descriptor()); }
  Word size() const { return size_; }
  void resize(Word size);
  void write(Word offset, const SharedBytes& bytes);
  FileStatus status() const;

  mode_t permissions;
  nlink_t links = 0;
  const std::shared_ptr<RangeLocks> locks = std::make_shared<RangeLocks>();

 private:
  SharedMemory memory_;
  ino_t inode_;
  Word size_ = 0;
};

class MemoryFile final : public OpenFile {
 public:
  MemoryFile(std::shared_ptr<MemoryObject> object, int its_flags);

  MemoryObject& object() const { return *object_; }
  FileStatus status() const override { return object_->status(); }
  std::shared_ptr<OpenFile> reopened(int its_flags) const override {
    return std::make_shared<MemoryFile>(object_, its_flags);
  }
  Task<SharedBytes> read(Call& call, Word offset, Word length) override;
  Task<Word> write(Call& call, Word& offset, SharedBytes bytes) override;

 private:
  std::shared_ptr<MemoryObject> object_;
};

// Opens or creates a file of /dev/shm.
std::shared_ptr<OpenFile> open_in_memory(HostTables& host, const std::string& name, int flags,
                                         mode_t permissions);

}  // namespace drydock::sim::traced
