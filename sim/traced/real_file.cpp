#include "sim/traced/real_file.hpp"

#include <linux/magic.h>
#include <sys/vfs.h>

#include <filesystem>
#include <set>

#include "sim/traced/process.hpp"

namespace drydock::sim::traced {
namespace {

constexpr dev_t kRealDevice = 1;

class RealDirectory final : public RealFile, public Directory {
 public:
  using RealFile::RealFile;

  std::string path() const override { return real_path(); }
  Task<std::vector<DirectoryEntry>> list(Call& call) override {
    std::error_code error;
    const std::set<std::filesystem::path> paths(std::filesystem::directory_iterator(path(), error),
                                                {});
    std::vector<DirectoryEntry> entries;
    for (const std::filesystem::path& each : paths)
      entries.push_back({each.filename(), call.process.paths.real_files.status(each, false)});
    co_return entries;
  }
};

}  // namespace

Task<SharedBytes> RealFile::read(Call& /*call*/, Word offset, Word length) {
  SharedBytes bytes = call_buffer(std::clamp<Word>(status_.st_size - offset, 0, length));
  const ssize_t count = pread(descriptor_.get(), bytes.writable().data(), bytes.size(), offset);
  fail_if(count < 0, errno);
  co_return bytes.slice(0, count);
}

FileStatus RealFiles::status(const std::string& path, bool follow_link) {
  FileStatus real{};
  if (fstatat(AT_FDCWD, path.c_str(), &real, follow_link ? 0 : AT_SYMLINK_NOFOLLOW) != 0)
    throw CallError{errno};
  FileStatus shown = plain_status(real.st_mode, S_ISDIR(real.st_mode) ? kPageBytes : real.st_size);
  shown.st_dev = kRealDevice;
  shown.st_ino =
      numbers_.try_emplace({real.st_dev, real.st_ino}, numbers_.size() + 1).first->second;
  // Java's class archives and Python's caches compare this time with that of their sources.
  if (S_ISREG(real.st_mode)) shown.st_atim = shown.st_ctim = shown.st_mtim = real.st_mtim;
  return shown;
}

std::shared_ptr<OpenFile> RealFiles::open(const std::string& path, int flags) {
  fail_if((flags & (O_ACCMODE | O_CREAT | O_TRUNC)) != 0, EROFS);
  const FileStatus found = status(path, true);
  // A link can lead to a device, a pipe or the tracer's own /proc.
  struct statfs system = {};
  statfs(path.c_str(), &system);
  fail_if(system.f_type == PROC_SUPER_MAGIC || system.f_type == SYSFS_MAGIC, ENOENT);
  fail_if(!S_ISREG(found.st_mode) && !S_ISDIR(found.st_mode), EACCES);
  const int descriptor =
      ::open(path.c_str(), O_RDONLY | O_CLOEXEC | (flags & (O_DIRECTORY | O_NOFOLLOW)));
  fail_if(descriptor < 0 && errno != EMFILE && errno != ENFILE, errno);
  if (S_ISDIR(found.st_mode))
    return std::make_shared<RealDirectory>(descriptor, path, found, flags);
  return std::make_shared<RealFile>(descriptor, path, found, flags);
}

}  // namespace drydock::sim::traced
