// One run of a test: the test declares hosts and programs, and then calls `run`.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "tools/library/process.hpp"

namespace drydock {

namespace library {
struct TestRun;
}

// The lengths of a run's phases, in virtual time.
struct SimPhases {
  // Programs and clients run under faults for this time. Then every fault is healed.
  Duration faults = Duration::s(5);
  // The clients must finish within this time after the healing. Each verifier gets it too.
  Duration timeout = Duration::s(60);
  // Programs run for this time after the clients have finished. Then the verifiers start.
  Duration settle = Duration::s(1);
};

// `options` are JSON objects with the keys of docs/reference/scenario-keys.md. Names consist of
// letters, digits, '-' and '_'. Wrong arguments throw UsageError.
class Sim {
 public:
  explicit Sim(library::TestRun& run) : run_(run) {}
  Sim(const Sim&) = delete;
  Sim& operator=(const Sim&) = delete;

  // Adds a host. By default it has ext4 on an 8 GiB SSD with a volatile write cache.
  void host(const std::string& name, const std::string& options = "{}");
  // Attaches an NVMe disk with reservations to these hosts as /dev/NAME, in place of their own.
  void shared_disk(const std::string& name, const std::vector<std::string>& hosts,
                   const std::string& options = "{}");
  // Sets the latency, bandwidth or loss between two hosts, in both directions.
  void link(const std::string& a, const std::string& b, const std::string& options);

  // Adds a program that starts at every boot of its host, and again after it was killed.
  void program(const std::string& host, const std::string& name, SimProgram main);
  // Adds a program that runs once, on a new host with the same name and no disk. Generated faults
  // hit only its network. The run fails if it does not finish.
  void client(const std::string& name, SimProgram main);
  // Adds a program that runs once at the end, when no fault is active and the other programs still
  // run. Verifiers run one after another. The run fails if one does not finish.
  void verifier(const std::string& host, SimProgram main);
  // Adds a condition that must hold after every event.
  void invariant(const std::string& name, std::function<bool()> holds);

  // Runs all phases, and then destroys every process. Programs can therefore refer to the test's
  // local variables. If the run fails, the call leaves the test with an exception.
  void run(SimPhases phases = SimPhases());

  // Returns the true time since the start of the run, which no clock fault changes.
  Duration elapsed() const;
  // Returns a new stream that depends on the seed and the name.
  RandomStream random(const std::string& name) const;

 private:
  library::TestRun& run_;
};

// A test is called once for each run. It must declare the same hosts and programs each time.
using SimTest = std::function<void(Sim&)>;

}  // namespace drydock
