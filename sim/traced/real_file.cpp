#include "sim/traced/real_file.hpp"

#include <fmt/format.h>
#include <linux/magic.h>
#include <sys/vfs.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

#include <filesystem>
#include <set>

#include "sim/traced/process.hpp"

namespace drydock::sim::traced {
namespace {

std::string digest_of(const std::vector<DirectoryEntry>& entries) {
  std::string all;
  for (const DirectoryEntry& entry : entries)
    all += fmt::format("{:o} {}/", entry.status.st_mode & S_IFMT, entry.name);
  return fmt::format("{:016x}", XXH3_64bits(all.data(), all.size()));
}

class RealDirectory final : public RealFile, public Directory {
 public:
  RealDirectory(int descriptor, std::string real, std::string name, const FileStatus& status,
                int its_flags)
      : RealFile(descriptor, std::move(real), status, its_flags), name_(std::move(name)) {}

  std::string path() const override { return name_; }
  Task<std::vector<DirectoryEntry>> list(Call& call) override {
    std::error_code error;
    const std::set<std::filesystem::path> paths(
        std::filesystem::directory_iterator(real_path(), error), {});
    std::vector<DirectoryEntry> entries;
    for (const std::filesystem::path& each : paths)
      entries.push_back(
          {each.filename(), call.process.paths.real_files.status(name_ / each.filename(), false)});
    call.process.supervisor.lists_real_directory(name_, digest_of(entries));
    co_return entries;
  }

 private:
  std::string name_;
};

}  // namespace

bool is_at_or_below(std::string_view name, std::string_view directory) {
  return directory == "/" || (name.starts_with(directory) &&
                              (name.size() == directory.size() || name[directory.size()] == '/'));
}

std::optional<std::string> original_name(const Options& options, const std::string& name) {
  for (const auto& [shown, real] : options.renamed) {
    if (is_at_or_below(name, shown)) return real + name.substr(shown.size());
  }
  return std::nullopt;
}

Task<SharedBytes> RealFile::read(Call& /*call*/, Word offset, Word length) {
  SharedBytes bytes = call_buffer(std::clamp<Word>(status_.st_size - offset, 0, length));
  const ssize_t count = pread(descriptor_.get(), bytes.writable().data(), bytes.size(), offset);
  fail_if(count < 0, errno);
  co_return bytes.slice(0, count);
}

FileStatus RealFiles::status(const std::string& name, bool follow_link) {
  if (const auto known = renamed_.find(name); known != renamed_.end()) return known->second;
  const std::optional<std::string> original = original_name(options_, name);
  const std::string path = original.value_or(name);
  follow_link = follow_link || (original && access(path.c_str(), F_OK) == 0);
  FileStatus real{};
  if (fstatat(AT_FDCWD, path.c_str(), &real, follow_link ? 0 : AT_SYMLINK_NOFOLLOW) != 0)
    throw CallError{errno};
  FileStatus shown = plain_status(real.st_mode, S_ISDIR(real.st_mode) ? kPageBytes : real.st_size);
  shown.st_dev = static_cast<dev_t>(FileDevice::real);
  shown.st_ino =
      numbers_.try_emplace({real.st_dev, real.st_ino}, numbers_.size() + 1).first->second;
  if (original) shown.st_mode = (real.st_mode & S_IFMT) | 0555;
  // Java's class archives and Python's caches compare this time with that of their sources.
  if (S_ISREG(real.st_mode) && !original)
    shown.st_atim = shown.st_ctim = shown.st_mtim = real.st_mtim;
  if (original && S_ISREG(real.st_mode)) renamed_[name] = shown;
  return shown;
}

std::shared_ptr<OpenFile> RealFiles::open(const std::string& name, int flags) {
  const std::string path = original_name(options_, name).value_or(name);
  fail_if((flags & (O_ACCMODE | O_CREAT | O_TRUNC)) != 0, EROFS);
  if ((~flags & (O_PATH | O_NOFOLLOW)) == 0 && S_ISLNK(status(name, false).st_mode)) {
    fail_if((flags & O_DIRECTORY) != 0, ENOTDIR);
    return std::make_shared<RealFile>(::open(path.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC), path,
                                      status(name, false), flags);
  }
  const FileStatus found = status(name, true);
  // A link can lead to a device, a pipe or the tracer's own /proc.
  struct statfs system = {};
  statfs(path.c_str(), &system);
  fail_if(system.f_type == PROC_SUPER_MAGIC || system.f_type == SYSFS_MAGIC, ENOENT);
  fail_if(!S_ISREG(found.st_mode) && !S_ISDIR(found.st_mode), EACCES);
  const int descriptor =
      ::open(path.c_str(), O_RDONLY | O_CLOEXEC | (flags & (O_DIRECTORY | O_NOFOLLOW)));
  fail_if(descriptor < 0 && errno != EMFILE && errno != ENFILE, errno);
  if (S_ISDIR(found.st_mode))
    return std::make_shared<RealDirectory>(descriptor, path, name, found, flags);
  supervisor_.uses_real_file(name, path);
  return std::make_shared<RealFile>(descriptor, path, found, flags);
}

}  // namespace drydock::sim::traced
