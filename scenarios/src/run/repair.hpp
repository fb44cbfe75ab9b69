// The phase `repair`: an operator removes the damaged state files of each broker that does not
// start, and starts it again. The load has ended by then, so this does not shorten the outage. It
// lets the phase `judge` read the store.
#pragma once

#include <cstddef>
#include <map>

#include "scenarios/src/cluster/cluster.hpp"

namespace drydock::scenarios {

class Repair {
 public:
  explicit Repair(Cluster& cluster) : cluster_(cluster) {}

  // Starts the next steps. Returns true once no broker is left that a repair can help.
  bool advance();

 private:
  struct Patient {
    ProcessHandle* tool = nullptr;
    std::int64_t next_try_ns = 0;
    bool examined = false;
    bool repaired = false;
  };

  Task<void> remove_damaged_files(Context& context, Node& broker, Patient& patient);

  Cluster& cluster_;
  std::map<std::size_t, Patient> patients_;  // By broker.
};

}  // namespace drydock::scenarios
