#include "sim/traced/proc_files.hpp"

#include <fmt/format.h>

#include <charconv>

#include "sim/traced/memory_file.hpp"
#include "sim/traced/process.hpp"

namespace drydock::sim::traced {
namespace {

constexpr std::string_view kDescriptors = "/proc/self/fd";

class SpecialDirectory final : public OpenFile, public Directory {
 public:
  SpecialDirectory(std::string name, int its_flags) : OpenFile(its_flags), name_(std::move(name)) {}

  FileStatus status() const override {
    return numbered_status(S_IFDIR | ACCESSPERMS, FileDevice::text,
                           name_ == kDescriptors       ? 2
                           : name_ == kMemoryDirectory ? 4
                                                       : 8);
  }
  std::string path() const override { return name_; }
  Task<std::vector<DirectoryEntry>> list(Call& call) override {
    std::vector<DirectoryEntry> entries;
    if (name_ == kDescriptors) {
      for (const auto& [number, entry] : call.process.descriptors.entries())
        entries.push_back({std::to_string(number), numbered_status(S_IFLNK, FileDevice::text, 6)});
    } else if (name_ == kMemoryDirectory) {
      for (const auto& [name, object] : call.process.host.memory_files)
        entries.push_back({name.substr(name_.size() + 1), object->status()});
    }
    co_return entries;
  }

 private:
  std::string name_;
};

// Returns the number after the prefix, or -1 if the name is anything else.
int number_after(std::string_view prefix, std::string_view name) {
  int number = -1;
  if (!name.starts_with(prefix)) return -1;
  name.remove_prefix(prefix.size());
  return std::from_chars(name.begin(), name.end(), number).ptr == name.end() ? number : -1;
}

// Returns the open file that /proc/self/fd/N or /proc/self/exe stands for, or null.
std::shared_ptr<OpenFile> described_by(Process& process, std::string_view name) {
  if (name == "/proc/self/exe") return process.memory->executed;
  const DescriptorTable::Entry* const entry =
      process.descriptors.find(number_after("/proc/self/fd/", name));
  return entry == nullptr ? nullptr : entry->file;
}

}  // namespace

std::optional<std::string> link_of_process(Process& process, const std::string& name) {
  if (name == "/dev/fd") return std::string(kDescriptors);
  if (name == "/dev/stdin") return fmt::format("{}/{}", kDescriptors, STDIN_FILENO);
  if (name == "/dev/stdout") return fmt::format("{}/{}", kDescriptors, STDOUT_FILENO);
  if (name == "/dev/stderr") return fmt::format("{}/{}", kDescriptors, STDERR_FILENO);
  if (name == fmt::format("/proc/{}", process.id)) return "/proc/self";
  if (name == "/proc/self/exe" && process.memory->executed == nullptr)
    return process.memory->executable;
  if (name.ends_with("/exe")) {
    const Process* const other =
        process.host.process(number_after("/proc/", name.substr(0, name.rfind('/'))));
    if (other != nullptr && !other->is_zombie()) return other->memory->executable;
  }
  if (name == "/proc/self/cwd") return process.working_directory;
  const std::shared_ptr<OpenFile> file = described_by(process, name);
  if (const auto* const directory = dynamic_cast<Directory*>(file.get())) return directory->path();
  const auto* const on_disk = dynamic_cast<SimulatedInode*>(file.get());
  if (on_disk != nullptr && process.paths.inode_at(on_disk->name) == &on_disk->inode())
    return on_disk->name;
  if (file != nullptr && !file->fixed_path.empty()) return file->fixed_path;
  return std::nullopt;
}

std::optional<std::string> link_text_of(Process& process, const std::string& name) {
  if (std::optional<std::string> target = link_of_process(process, name)) return target;
  const std::shared_ptr<OpenFile> file = described_by(process, name);
  if (file == nullptr) return std::nullopt;
  if (const auto* const on_disk = dynamic_cast<SimulatedInode*>(file.get()))
    return on_disk->name + " (deleted)";
  const FileStatus status = file->status();
  const char* const kind = S_ISSOCK(status.st_mode)   ? "socket"
                           : S_ISFIFO(status.st_mode) ? "pipe"
                                                      : "anon_inode";
  return fmt::format("{}:[{}]", kind, status.st_ino);
}

bool is_directory_of_process(const Process& process, const std::string& name) {
  return name == "/proc/self" || process.host.process(number_after("/proc/", name)) != nullptr;
}

std::shared_ptr<OpenFile> open_of_process(Process& process, const std::string& name, int flags) {
  if (const std::shared_ptr<OpenFile> file = described_by(process, name)) {
    const std::shared_ptr<OpenFile> again = file->reopened(flags);
    unsupported_if(again != nullptr && (flags & O_TRUNC) != 0 && file->status().st_size > 0,
                   "to truncate a file without a name");
    return again == nullptr ? file : again;
  }
  return name == kDescriptors || name == kMemoryDirectory ? open_special_directory(name, flags)
                                                          : nullptr;
}

std::shared_ptr<OpenFile> open_special_directory(const std::string& name, int flags) {
  fail_if((flags & (O_ACCMODE | O_CREAT)) != 0, EISDIR);
  return std::make_shared<SpecialDirectory>(name, flags);
}

}  // namespace drydock::sim::traced
