// The memory of a process. execve replaces it, and a child of vfork borrows its parent's.
#pragma once

#include <optional>

#include "sim/traced/host_tables.hpp"
#include "sim/traced/mappings.hpp"

namespace drydock::sim::traced {

struct Thread;

// A byte of memory that several processes can map. Only its equality has a meaning.
struct SharedPlace {
  std::uint64_t device = 0;  // It is 0 for the simulated disk.
  std::uint64_t object = 0;
  Word offset = 0;

  friend bool operator==(const SharedPlace&, const SharedPlace&) = default;
};

struct AddressSpace {
  // Starts a real process. It throws CallError if Linux refuses the executable.
  AddressSpace(Tracer& tracer, const Executable& launched, RandomStream& random,
               Supervisor& supervisor);
  // Forks the real process of `parent`.
  AddressSpace(AddressSpace& parent, RealThread& thread, Supervisor& supervisor);

  // Returns nothing for private memory. Both functions are slow, because they ask the real kernel.
  std::optional<SharedPlace> shared_place(Word address) const;
  bool maps(const SharedPlace& place) const;

  Tracee tracee;
  Mappings mappings;
  std::string executable;                   // The target of /proc/self/exe.
  std::shared_ptr<SimulatedFile> executed;  // That file, if it is on the simulated disk.
  bool is_dumpable = true;                  // See PR_SET_DUMPABLE(2const). It is only remembered.
  std::vector<Thread*> futex_waiters;       // In the order of their arrival.
  std::map<Word, std::shared_ptr<Segment>> attached;  // See shmat(2). The key is the address.
};

}  // namespace drydock::sim::traced
