// Randomness of a process: named streams of the run's seed.
#pragma once

#include <string_view>

#include "engine/types/random_stream.hpp"
#include "engine/types/time.hpp"

namespace drydock {

class Random {
 public:
  virtual ~Random() = default;

  // A stream of its own for `name` (within this process). Asking twice for a name gives the same
  // numbers twice. In simulation it is a function of the run's seed, the process and the name; on
  // Linux the seed comes from the operating system once, at start, and is logged.
  virtual RandomStream stream(std::string_view name) = 0;

  // Returns the delay until the first tick of a periodic timer. In a process that has just started,
  // this is `initial`. A simulated process can stand for one that has been up for days; its timers
  // are then at a random point of their `period`, which depends on the seed and on `timer`.
  virtual Duration first_tick(std::string_view /*timer*/, Duration initial, Duration /*period*/) {
    return initial;
  }
};

}  // namespace drydock
