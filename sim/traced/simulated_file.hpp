// Open files and directories of the simulated file system.
#pragma once

#include "sim/fs/kernel_file.hpp"
#include "sim/fs/mount.hpp"
#include "sim/traced/directory.hpp"

namespace drydock::sim::traced {

class Paths;

FileStatus inode_status(const Inode& inode, dev_t device);

// What files and directories have in common. Its address owns the locks of flock and F_OFD_SETLK.
class SimulatedInode : public OpenFile {
 public:
  SimulatedInode(std::shared_ptr<InodeHandle> handle, std::string its_name, dev_t device,
                 int its_flags)
      : OpenFile(its_flags),
        name(std::move(its_name)),
        handle_(std::move(handle)),
        device_(device) {}
  ~SimulatedInode() override { inode().locks.release(this); }

  Mount& mount() const { return handle_->mount(); }
  Inode& inode() const { return handle_->inode(); }
  InodeHandle& handle() const { return *handle_; }
  FileStatus status() const override { return inode_status(inode(), device_); }
  RangeLocks* locks() override { return &inode().locks; }
  // Returns 0 or a negated errno.
  Task<Word> sync(Call& call, PageRange range, Mount::SyncKind kind);

  const std::string name;  // The path by which it was opened.

 private:
  std::shared_ptr<InodeHandle> handle_;
  dev_t device_;
};

class SimulatedFile final : public SimulatedInode {
 public:
  SimulatedFile(const std::shared_ptr<KernelFile>& file, std::string its_name, dev_t device,
                int its_flags)
      : SimulatedInode({file, file->handle()}, std::move(its_name), device, its_flags),
        file_(file) {}

  std::shared_ptr<OpenFile> reopened(int its_flags) const override {
    return std::make_shared<SimulatedFile>(file_, name, status().st_dev, its_flags);
  }
  Task<SharedBytes> read(Call& call, Word offset, Word length) override;
  Task<Word> write(Call& call, Word& offset, SharedBytes bytes) override;

 private:
  Task<Word> write_at(Call& call, Word offset, SharedBytes bytes);
  Task<Word> append(Call& call, Word& offset, SharedBytes bytes);

  std::shared_ptr<KernelFile> file_;
};

class SimulatedDirectory final : public SimulatedInode, public Directory {
 public:
  SimulatedDirectory(InodeHandle handle, Paths& paths, const std::string& path, int its_flags);

  Task<SharedBytes> read(Call& /*call*/, Word /*offset*/, Word /*length*/) override {
    throw CallError{EISDIR};
  }
  std::string path() const override;
  Task<std::vector<DirectoryEntry>> list(Call& call) override;

 private:
  Paths& paths_;
};

// Ends the call with EFBIG if a file cannot have these bytes.
void check_file_range(Word offset, Word length);

}  // namespace drydock::sim::traced
