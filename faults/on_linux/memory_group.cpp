#include "faults/on_linux/memory_group.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <chrono>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <thread>

#include "faults/on_linux/child_process.hpp"

namespace drydock::faults {
namespace {

struct OwnCgroup {
  std::string path;
  bool version_2 = false;
};

bool file_has_word(const std::string& path, const std::string& wanted) {
  std::ifstream file(path);
  for (std::string word; file >> word;) {
    if (word == wanted) return true;
  }
  return false;
}

std::optional<OwnCgroup> own_memory_cgroup() {
  std::ifstream cgroups("/proc/self/cgroup");
  for (std::string line; std::getline(cgroups, line);) {
    const bool version_2 = line.starts_with("0::/");
    if (!version_2 && !line.contains(":memory:/")) continue;
    const std::string mount = version_2 ? "/sys/fs/cgroup" : "/sys/fs/cgroup/memory";
    // A container may have its own cgroup at the mount point, although the line names a path.
    for (const std::string& path : {mount + line.substr(line.find('/')), mount}) {
      if (file_has_word(path + "/cgroup.procs", std::to_string(::getpid())))
        return OwnCgroup{path, version_2};
    }
  }
  return std::nullopt;
}

bool set_cgroup_value(const std::string& path, std::int64_t value) {
  const on_linux::OwnedDescriptor file(::open(path.c_str(), O_WRONLY | O_CLOEXEC));
  const std::string text = std::to_string(value);
  return file && ::write(file.get(), text.data(), text.size()) > 0;
}

// A process leaves its group a moment after it has closed its files.
void remove_registered_group(const std::filesystem::path& entry) {
  std::error_code missing;
  const std::filesystem::path group = std::filesystem::read_symlink(entry, missing);
  for (int attempt = 0; attempt < 1000; ++attempt) {
    if (::rmdir(group.c_str()) == 0 || errno != EBUSY) {
      ::unlink(entry.c_str());
      return;
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
}

}  // namespace

std::optional<std::string> why_no_memory_group() {
  const std::optional<OwnCgroup> own = own_memory_cgroup();
  if (!own || (own->version_2 && !file_has_word(own->path + "/cgroup.controllers", "memory")))
    return "this process has no memory controller in /sys/fs/cgroup; use another machine";
  if (::access(own->path.c_str(), W_OK) != 0) {
    return fmt::format("cannot create a cgroup in {} ({}); run as root, with a writable /sys",
                       own->path, std::strerror(errno));
  }
  // In version 2, only the root can have both processes and children with limits; see cgroups(7).
  if (own->version_2 && !file_has_word(own->path + "/cgroup.subtree_control", "memory")) {
    return fmt::format(
        "the cgroup {} does not enable the memory controller for its children; start drydock in "
        "a root cgroup that does (see docs/reference/linux-drills.md#memory)",
        own->path);
  }
  return std::nullopt;
}

MemoryGroup::MemoryGroup(std::int64_t bytes, std::int64_t swap_bytes, const std::string& registry) {
  const std::optional<OwnCgroup> found = own_memory_cgroup();
  if (!found) throw std::runtime_error("cannot find the cgroup of this process");
  const OwnCgroup& own = *found;
  static int groups = 0;
  const std::string name = fmt::format(
      "{}-{}-{}", std::filesystem::path(registry).filename().string(), ::getpid(), ++groups);
  path_ = fmt::format("{}/{}", own.path, name);
  entry_ = fmt::format("{}/{}.cgroup", registry, name);
  std::filesystem::create_symlink(path_, entry_);
  checked_call(::mkdir(path_.c_str(), S_IRWXU), "creating a cgroup");
  if (!set_cgroup_value(path_ + (own.version_2 ? "/memory.max" : "/memory.limit_in_bytes"), bytes))
    checked_call(-1, "limiting the memory of a cgroup");
  // A kernel without swap accounting lacks the first two files.
  if (own.version_2) {
    set_cgroup_value(path_ + "/memory.swap.max", swap_bytes);
  } else {
    set_cgroup_value(path_ + "/memory.memsw.limit_in_bytes", bytes + swap_bytes);
    if (swap_bytes == 0) set_cgroup_value(path_ + "/memory.swappiness", 0);
    set_cgroup_value(path_ + "/memory.oom_control", 0);  // The parent may disable the OOM killer.
  }
  members_ = on_linux::OwnedDescriptor(checked_call(
      ::open((path_ + "/cgroup.procs").c_str(), O_WRONLY | O_CLOEXEC), "opening a cgroup"));
}

MemoryGroup::~MemoryGroup() { remove_registered_group(entry_); }

bool MemoryGroup::take_oom_kill() {
  for (const char* const file : {"/memory.events", "/memory.oom_control"}) {
    std::ifstream counters(path_ + file);
    std::string name;
    for (std::int64_t count = 0; counters >> name >> count;) {
      if (name != "oom_kill" || count <= oom_kills_taken_) continue;
      ++oom_kills_taken_;
      return true;
    }
  }
  return false;
}

void remove_memory_groups(const std::string& registry) {
  std::error_code missing;
  for (const auto& entry : std::filesystem::directory_iterator(registry, missing)) {
    if (entry.path().extension() == ".cgroup") remove_registered_group(entry.path());
  }
}

}  // namespace drydock::faults
