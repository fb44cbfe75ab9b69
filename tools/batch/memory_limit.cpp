#include "tools/batch/memory_limit.hpp"

#include <fmt/core.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <fstream>
#include <limits>
#include <new>

#include "scenarios/src/drill/units.hpp"
#include "tools/support/exit_status.hpp"

namespace drydock::cli {
namespace {

constexpr std::int64_t kMebibyte = 1 << 20;

std::optional<std::int64_t> given_max_memory;
// The new-handler cannot allocate, so MemoryWatch prepares its message.
std::string refusal_in_watch;

// Returns the number after `key` in a file of keys and numbers, or the first word without a key.
std::optional<std::int64_t> number_in(const std::string& path, const std::string& key = "") {
  std::ifstream file(path);
  for (std::string word; !key.empty() && file >> word && word != key;) {
  }
  std::int64_t number = 0;
  return file >> number ? std::optional(number) : std::nullopt;
}

// The page cache is not counted as used, because the kernel reclaims it.
std::optional<std::int64_t> room_in_cgroup(const std::string& directory, bool version_2) {
  const auto limit = number_in(directory + (version_2 ? "/memory.max" : "/memory.limit_in_bytes"));
  if (!limit) return std::nullopt;
  const auto used = [&](const char* key) {
    return number_in(directory + "/memory.stat", key).value_or(0);
  };
  return *limit -
         (version_2 ? used("anon") + used("shmem") : used("total_rss") + used("total_shmem"));
}

std::string stopped_for(const std::string& reason, const char* remedy) {
  return fmt::format("the run was stopped because {}; {}, or lower the drill's rate or duration",
                     reason, remedy);
}

[[noreturn]] void end_for_memory(const std::string& reason) {
  std::fflush(stdout);
  std::fprintf(stderr, "drydock: %s\n", reason.c_str());
  ::_exit(kInconclusive);
}

}  // namespace

void set_max_memory(const std::string& size) {
  given_max_memory = scenarios::parse_size(size);
  if (given_max_memory >= 16 * kMebibyte) return;
  throw scenarios::InputError("--max-memory: must be a size of at least 16MiB, such as 4GiB");
}

std::int64_t max_memory() {
  if (given_max_memory) return *given_max_memory;
  // The rest is left for page tables, for other programs, and for growth between two checks.
  static const std::int64_t kByDefault =
      available_memory().value_or(std::numeric_limits<std::int64_t>::max()) / 10 * 9;
  return kByDefault;
}

std::optional<std::int64_t> available_memory(const std::string& root) {
  std::optional<std::int64_t> least = number_in(root + "/proc/meminfo", "MemAvailable:");
  if (least) *least *= 1024;
  std::ifstream cgroups(root + "/proc/self/cgroup");
  for (std::string line; std::getline(cgroups, line);) {
    const bool version_2 = line.starts_with("0::/");
    if (!version_2 && !line.contains(":memory:/")) continue;
    const std::string mount = root + (version_2 ? "/sys/fs/cgroup" : "/sys/fs/cgroup/memory");
    // A container may have its own cgroup at the mount point, although the line names a path.
    for (std::string path = line.substr(line.find('/'));; path.resize(path.rfind('/'))) {
      const std::optional<std::int64_t> room = room_in_cgroup(mount + path, version_2);
      if (room && (!least || *room < *least)) least = std::max<std::int64_t>(*room, 0);
      if (path.empty()) break;
    }
  }
  return least;
}

std::int64_t anonymous_memory(pid_t process) {
  std::int64_t size = 0;
  std::int64_t resident = 0;
  std::int64_t shared = 0;
  std::ifstream(fmt::format("/proc/{}/statm", process)) >> size >> resident >> shared;
  return (resident - shared) * ::sysconf(_SC_PAGESIZE);
}

std::int64_t memory_of_tracees(pid_t tracer) {
  std::int64_t kibibytes = 0;
  std::ifstream children(fmt::format("/proc/{0}/task/{0}/children", tracer));
  for (pid_t child = 0; children >> child;) {
    const std::string status = fmt::format("/proc/{}/status", child);
    if (number_in(status, "TracerPid:") != tracer) continue;
    for (const char* const key : {"RssAnon:", "RssShmem:"})
      kibibytes += number_in(status, key).value_or(0);
  }
  return kibibytes * 1024;
}

std::int64_t oom_kill_count() { return number_in("/proc/vmstat", "oom_kill").value_or(0); }

int memory_check_interval_ms(std::int64_t room, std::size_t processes) {
  // It is assumed that a process touches at most 4 MiB of new pages in a millisecond.
  const auto count = static_cast<std::int64_t>(std::max<std::size_t>(processes, 1));
  return static_cast<int>(
      std::clamp<std::int64_t>(room / count / (4 * kMebibyte), 2 + count / 4, 1000));
}

std::string over_limit_text() {
  const std::string need =
      fmt::format("it needs more than {} MiB of memory", max_memory() / kMebibyte);
  if (given_max_memory) return stopped_for(need, "raise --max-memory");
  return stopped_for(need + ", which is the default of --max-memory on this machine",
                     "use a machine or a container with more memory");
}

std::string refused_memory_text() {
  for (const auto& [resource, option] : {std::pair(RLIMIT_AS, 'v'), std::pair(RLIMIT_DATA, 'd')}) {
    rlimit limit = {};
    if (::getrlimit(resource, &limit) != 0 || limit.rlim_cur == RLIM_INFINITY) continue;
    return stopped_for(fmt::format("it needs more than the {} MiB of memory that ulimit -{} allows",
                                   limit.rlim_cur / kMebibyte, option),
                       "raise that limit");
  }
  return stopped_for("the system refused it more memory", "use a machine with more memory");
}

std::string oom_killed_text() {
  return stopped_for("the machine ran out of memory", "end other programs");
}

MemoryWatch::MemoryWatch()
    : thread_([limit = max_memory(), reason = over_limit_text()](const std::stop_token& stop) {
        while (!stop.stop_requested()) {
          if (anonymous_memory(::getpid()) > limit) end_for_memory(reason);
          std::this_thread::sleep_for(std::chrono::milliseconds(5));
        }
      }) {
  refusal_in_watch = refused_memory_text();
  std::set_new_handler([] { end_for_memory(refusal_in_watch); });
}

MemoryWatch::~MemoryWatch() { std::set_new_handler(nullptr); }

}  // namespace drydock::cli
