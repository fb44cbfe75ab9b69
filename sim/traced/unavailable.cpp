// Replaces the rest of this folder on processors other than x86-64.
#include "sim/traced/program.hpp"
#include "sim/traced/snapshot.hpp"

namespace drydock::sim::traced {

std::string processor_of_programs(bool /*pins_processor*/) { return "none"; }

std::unique_ptr<Program> start_program(SimProcess&, Options, Supervisor& supervisor) {
  supervisor.give_up(
      "unmodified programs can be simulated only on x86-64; run this test on such a machine");
  return nullptr;
}

struct Snapshot::State {};

Snapshot::Snapshot() { throw CannotCopy("snapshots need x86-64"); }
Snapshot::~Snapshot() = default;
pid_t Snapshot::fork() { return -1; }
std::vector<pid_t> Snapshot::reap() { return {}; }

}  // namespace drydock::sim::traced
