// What aged stores cost in the simulator: the reads and the CPU time of their recovery, and the
// reads of a backlog. The reads go to the simulated disk, past the page cache.
#pragma once

#include <map>

#include "engine/broker/broker.hpp"
#include "scenarios/src/world_sim/sim_machine.hpp"

namespace drydock::scenarios {

class AgedStores {
 public:
  // Runs a broker on top of the drill's aged store. `watch` has gauges.
  Task<void> run_broker(Context& context, SimMachine& machine, const JvmSpec& jvm,
                        BrokerConfiguration configuration, BrokerWatch watch);

 private:
  class Incarnation;
  // What outlasts the incarnations of a broker.
  struct Kept {
    std::weak_ptr<sim::Mount> mount;  // The page cache has this mount's pages.
    std::int64_t cached_ppm = 0;      // It has this share of the messages, the newest ones.
    std::int64_t backlog_bytes = 0;   // What the consumer group has yet to read from the disk.
  };

  std::map<std::pair<DiskId, std::string>, Kept> kept_;  // By disk and store directory.
};

}  // namespace drydock::scenarios
