// Published litmus tests of crash consistency, from Pillai et al., "All File Systems Are Not
// Created Equal" (OSDI 2014), section 2, and Bornholt et al., "Specifying and Checking File System
// Crash-Consistency Models" (ASPLOS 2016), section 3.
#pragma once

#include <functional>
#include <set>

#include "tests/linux_crashes/program.hpp"

namespace drydock::crash_states {

struct Litmus {
  std::string name;
  State initial;
  std::vector<Call> calls;
  std::vector<Call> twin;  // These calls have the same aim, and leave no bad state on any mount.
  // The second argument says whether all calls have returned.
  std::function<bool(const State&, bool)> is_bad;
  // The names of the mounts on which `calls` can leave a bad state. "posix" is the simulator's ext4
  // with names=directory-sync.
  std::set<std::string> bad_on;
};

std::vector<Litmus> litmus_tests();

}  // namespace drydock::crash_states
