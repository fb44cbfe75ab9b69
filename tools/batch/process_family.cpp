#include "tools/batch/process_family.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <fstream>
#include <sstream>
#include <string>
#include <vector>

namespace drydock::cli {
namespace {

// Only the first thread of a simulator starts processes.
std::vector<pid_t> family_of(pid_t process) {
  std::vector<pid_t> family = {process};
  for (std::size_t i = 0; i < family.size(); ++i) {
    std::ifstream children(fmt::format("/proc/{0}/task/{0}/children", family[i]));
    for (pid_t child = 0; children >> child;) family.push_back(child);
  }
  return family;
}

// Returns the sum of utime, stime, cutime and cstime.
std::int64_t ticks_of(pid_t process) {
  constexpr int kFieldsBeforeTimes = 11;  // They follow the name, which can contain spaces.
  std::string line;
  std::getline(std::ifstream(fmt::format("/proc/{}/stat", process)), line);
  std::istringstream fields(line.substr(line.rfind(')') + 1));
  std::string skipped;
  for (int i = 0; i < kFieldsBeforeTimes; ++i) fields >> skipped;
  std::int64_t sum = 0;
  std::int64_t ticks = 0;
  for (int i = 0; i < 4 && fields >> ticks; ++i) sum += ticks;
  return sum;
}

// Returns the sum of the lines with these two keys, in bytes.
std::int64_t bytes_in(const std::string& path, std::string_view one, std::string_view other) {
  std::ifstream file(path);
  std::int64_t sum = 0;
  std::int64_t kibibytes = 0;
  for (std::string word; file >> word;) {
    if ((word == one || word == other) && file >> kibibytes) sum += kibibytes * 1024;
  }
  return sum;
}

std::int64_t memory_of(pid_t process, Accuracy accuracy) {
  // Linux has had these lines since 5.3.
  if (accuracy == Accuracy::exact) {
    const std::string path = fmt::format("/proc/{}/smaps_rollup", process);
    if (const std::int64_t bytes = bytes_in(path, "Pss_Anon:", "Pss_Shmem:")) return bytes;
  }
  return bytes_in(fmt::format("/proc/{}/status", process), "RssAnon:", "RssShmem:");
}

}  // namespace

Duration cpu_of_family(pid_t process) {
  std::int64_t ticks = 0;
  for (const pid_t member : family_of(process)) ticks += ticks_of(member);
  return Duration::s(1) / ::sysconf(_SC_CLK_TCK) * ticks;
}

std::int64_t memory_of_family(pid_t process, Accuracy accuracy) {
  std::int64_t bytes = 0;
  for (const pid_t member : family_of(process)) bytes += memory_of(member, accuracy);
  return bytes;
}

}  // namespace drydock::cli
