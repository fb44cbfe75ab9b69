// What the scheduler of faults needs to know about a cluster.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "faults/plan/program_points.hpp"
#include "faults/schedule/process_handle.hpp"

namespace drydock::faults {

// Reverts a fault on one target. An empty Undo means that the fault found nothing to break.
using Undo = std::function<void()>;
// Returns a count that only grows, such as that of the segments on some links.
using Meter = std::function<std::int64_t()>;

// Returns a no-op undo for a permanent fault, or an empty one if the fault had no effect.
inline Undo permanent(bool took_effect) {
  if (!took_effect) return nullptr;
  return [] {};
}

// Returns an undo that calls all of `parts`, or an empty one if none of them had an effect.
inline Undo combined(std::vector<Undo> parts) {
  std::erase(parts, nullptr);
  if (parts.empty()) return nullptr;
  return [parts = std::move(parts)] {
    for (const Undo& undo : parts) undo();
  };
}

// A fault that fires on one of its targets.
struct Hit {
  const Fault& fault;
  std::size_t index;              // The fault's position in the plan.
  std::string target;             // A process or a host, depending on the fault's subject.
  std::vector<std::string> from;  // The hosts that the fault's member `from` selects.
  // An effect that takes time calls this if it turns out to have changed nothing.
  std::function<void()> in_vain;
  std::function<void()> completed = {};  // An effect that ends by itself calls this.
};

// The links between two disjoint groups of hosts.
struct Sides {
  std::vector<std::string> here;
  std::vector<std::string> there;  // If empty, all other hosts.
  CutDirection direction = CutDirection::both;
};

// Selectors are resolved at the time of the call, because roles change during a run.
class Targets {
 public:
  virtual ~Targets() = default;

  // Returns the selected process's name, or an empty string if there is none.
  virtual std::string process_meant(const Selector& selector) = 0;
  // Returns the selected host, or the host of the selected process, or an empty string.
  virtual std::string host_meant(const Selector& selector) = 0;
  // Returns true for a role that nobody may have at times. A fault then misses.
  virtual bool may_be_vacant(const Selector& /*selector*/) { return false; }
  // Returns the hosts with a label such as "zone=a".
  virtual std::vector<std::string> hosts_labelled(const std::string& label) = 0;
  // Returns the other hosts of this host's machine.
  virtual std::vector<std::string> neighbours(const std::string& /*host*/) { return {}; }
  // Returns the processes of the topology on a host, whether they are running or not.
  virtual std::vector<std::string> processes_on(const std::string& host) = 0;
  // Returns the process that an operator would choose for this fault, or an empty string if the
  // selector alone decides.
  virtual std::string preferred_target(const Fault& /*fault*/) { return ""; }
  // Returns the brokers' shared disks on a host: that of the selected process, or else all.
  virtual std::vector<std::string> volumes(const std::string& /*host*/, const Selector&) {
    return {};
  }
  // Returns the server ports that carry this traffic. The list is empty for Traffic::all.
  virtual std::vector<std::uint16_t> ports_of(Traffic traffic) = 0;
  virtual std::int64_t level_of(Gauge gauge) = 0;

  // Returns the current incarnation of a process, or null if it is not alive.
  virtual ProcessHandle* process(const std::string& name) = 0;
  // Asks a process that is alive to shut down.
  virtual void terminate(const std::string& name) { process(name)->terminate(); }
  // Runs `wakeup` when the process reaches the crash point, before the process continues.
  virtual void arm(ProcessHandle& process, const AtCrashPoint& at, Wakeup& wakeup) {
    process.arm(at, wakeup);
  }
  // Runs `wakeup` when the user's programs have reached the point this many further times, before
  // the program continues. `target` is the process that the fault names, or empty.
  virtual void aim(const ProgramPoint& /*point*/, const std::string& /*target*/,
                   std::uint64_t /*times*/, Wakeup& /*wakeup*/) {}
  // Starts a process again, as its supervisor would. A process that is shutting down starts when it
  // has ended. The call has no effect if the process is running or its host is powered off.
  virtual void restart(const std::string& name) = 0;
  // Applies a fault that needs only programs and signals, and therefore works in every world.
  // Returns nothing if the fault is of another kind.
  virtual std::optional<Undo> apply(const Hit& hit) = 0;
};

}  // namespace drydock::faults
