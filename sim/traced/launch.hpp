// The start and the end of the real process.
#pragma once

#include <sys/types.h>

#include <vector>

#include "sim/traced/errors.hpp"
#include "sim/traced/listed.hpp"

namespace drydock::sim::traced {

inline constexpr Word kStackBytes = 8 << 20;

// Bit N - 1 stands for the signal N.
using SignalSet = std::uint64_t;
constexpr SignalSet signal_bit(int signal) { return SignalSet{1} << (signal - 1); }

// What the real kernel is to execute.
struct Executable {
  std::string path;  // It is a real one.
  // Linux puts the path on the stack, so its length would move the program's data. Set this for a
  // path that can differ between two runs of a seed.
  bool hides_path = false;
  std::vector<std::string> arguments;
  std::vector<std::string> environment;
  SignalSet ignored = 0;
};

// A traced child in a process group of its own. It also dies with the thread that has started it.
class Child : public Listed<Child> {
 public:
  // The child stops with SIGTRAP before its first instruction. All other signals are blocked. If
  // Linux refuses the executable, this throws its CallError.
  Child(const Executable& executable, int shared_memory);
  // Takes a process that a traced one has started, and that has stopped in a group of its own. It
  // has inherited PTRACE_O_EXITKILL, so it dies with the tracer.
  explicit Child(pid_t started) : id_(started) {}
  ~Child() { kill(); }
  Child(const Child&) = delete;
  Child& operator=(const Child&) = delete;

  pid_t id() const { return id_; }
  void take_copy(pid_t copy) { id_ = copy; }
  // Returns when all of its threads are gone.
  void kill();

 private:
  pid_t id_ = 0;
};

}  // namespace drydock::sim::traced
