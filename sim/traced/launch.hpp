// The start and the end of the real process.
#pragma once

#include <sys/types.h>

#include "sim/traced/errors.hpp"
#include "sim/traced/program.hpp"

namespace drydock::sim::traced {

inline constexpr Word kStackBytes = 8 << 20;

// A traced child in a process group of its own. It also dies with the thread that has started it.
class Child {
 public:
  // The child stops with SIGTRAP before its first instruction. All other signals are blocked.
  Child(const Options& options, int shared_memory);
  ~Child() { kill(); }
  Child(const Child&) = delete;
  Child& operator=(const Child&) = delete;

  pid_t id() const { return id_; }
  // Returns when all of its threads are gone.
  void kill();

 private:
  pid_t id_ = 0;
};

}  // namespace drydock::sim::traced
