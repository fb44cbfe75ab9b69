// The threads of a snapshot. A fork has only one thread, so the others are made again.
#pragma once

#include <csignal>
#include <map>
#include <vector>

#include "sim/traced/gadget.hpp"
#include "sim/traced/launch.hpp"

namespace drydock::sim::traced {

// What the real kernel knows about the threads of one stopped process.
class SavedThreads {
 public:
  // `fixed` is the tracer's view of the process's fixed pages. Until `restore_original`, calls can
  // be injected into the process.
  SavedThreads(pid_t process, std::byte* fixed);

  void restore_original() const;
  // `copy` is a stopped fork of the first thread. Returns the new id of each thread.
  std::map<pid_t, pid_t> restore_in(pid_t copy) const;

 private:
  // The kernel writes these members into the scratch page, and reads them from there.
  struct Attributes {
    stack_t signal_stack;
    std::array<char, 16> name;
  };
  struct Saved {
    pid_t id = 0;
    user_regs_struct registers{};
    std::vector<std::byte> vector_registers = {};
    SignalSet blocked = 0;
    std::vector<siginfo_t> pending = {};
    Attributes attributes{};
    Word robust_list = 0;
    Word robust_list_bytes = 0;
    Word executes_cpuid = 0;  // See ARCH_GET_CPUID(2const).
  };

  Saved save(pid_t thread) const;
  void restore(const Saved& saved, pid_t copy, pid_t thread) const;
  Attributes& scratch() const;

  std::byte* fixed_;
  std::vector<Saved> threads_;      // The first thread comes first.
  std::vector<siginfo_t> pending_;  // The signals that any thread can take.
};

}  // namespace drydock::sim::traced
