#include "sim/traced/deadlocks.hpp"

#include <fmt/format.h>

#include <set>

#include "sim/traced/embedded.hpp"

namespace drydock::sim::traced {
namespace {

using Processes = std::set<const Process*>;

// Returns the processes that can end the thread's wait. It is empty if the thread is not blocked.
Processes helpers_of(const Process& process, const Thread& thread) {
  Process::Awaited awaited = thread.awaits;
  if (thread.futex != 0 && !thread.futex_times_out) {
    std::optional<SharedPlace> place;
    if (thread.shared_wait) place = process.memory->shared_place(thread.shared_wait->address);
    awaited = [&process, place](const Process& other) {
      return other.memory == process.memory ||
             (place && !other.ended() && other.memory->maps(*place));
    };
  }
  Processes helpers;
  for (const auto& [id, other] : process.host.processes) {
    if (awaited && !other->is_zombie() && awaited(*other)) helpers.insert(other);
  }
  // A signal's handler can write to a pipe of its own process, which is a common way to idle.
  const bool may_be_idle = thread.latest_call == SYS_read && helpers.contains(&process) &&
                           process.signals.handles(SIGTERM) && process.threads.size() == 1 &&
                           helpers.size() == 1;
  return may_be_idle ? Processes() : helpers;
}

// Returns the processes that can let this one continue. It is empty if it needs none.
Processes helpers_of(const Process& process) {
  if (process.ended() || process.signals.expects_timer()) return {};
  Processes all;
  for (const Thread& thread : process.threads) {
    Processes helpers = helpers_of(process, thread);
    if (helpers.empty()) return {};
    all.merge(helpers);
  }
  return all;
}

}  // namespace

std::string deadlock_in(const ProcessTree& tree) {
  std::map<int, Processes> blocked;
  for (const auto& [id, process] : tree.host->processes) {
    if (Processes helpers = helpers_of(*process); !helpers.empty()) blocked[id] = helpers;
  }
  const auto is_free = [&blocked](const Process* process) {
    return !blocked.contains(process->id);
  };
  const auto gets_help = [&](const auto& entry) {
    return std::ranges::any_of(entry.second, is_free);
  };
  while (std::erase_if(blocked, gets_help) > 0) {
  }
  std::vector<const Process*> deadlocked;
  deadlocked.reserve(blocked.size());
  for (const auto& [id, helpers] : blocked) deadlocked.push_back(tree.host->process(id));
  if (std::ranges::none_of(deadlocked, [&](const Process* each) { return &each->tree == &tree; }))
    return "";
  return "each of these threads waits for another one without a time-out; look for a deadlock" +
         latest_calls_of(deadlocked);
}

std::string latest_calls_of(const std::vector<const Process*>& processes) {
  std::string lines;
  for (const Process* const process : processes) {
    for (const Thread& thread : process->threads) {
      lines +=
          fmt::format("\n  {} is in {}", description_of(thread), call_name(thread.latest_call));
      if (thread.id != process->id) lines += ", in " + description_of(*process);
    }
  }
  return lines;
}

}  // namespace drydock::sim::traced
