// Runs a test under one plan of faults, or under many generated ones.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <ostream>
#include <string>
#include <vector>

#include "tools/library/simulation.hpp"

namespace drydock {

namespace library {
struct RunRecord;
class PlanGenerator;
}  // namespace library

// Everything that decides a run of a test. It prints as the C++ expression that makes it.
struct FaultPlan {
  std::uint64_t seed = 0;     // It decides latencies, the order of events and what a crash keeps.
  std::string faults = "[]";  // A JSON list in the format of docs/reference/faults.md.
  friend bool operator==(const FaultPlan&, const FaultPlan&) = default;
};

enum class SimVerdict : std::uint8_t {
  pass,
  fail,
  inconclusive,       // Nothing failed, but a fault or a check did not take place.
  not_deterministic,  // Two runs of one plan differed.
};

struct SimLogLine {
  Duration at;
  std::string source;
  std::string text;
};

class RunReport {
 public:
  explicit RunReport(std::shared_ptr<const library::RunRecord> record)
      : record_(std::move(record)) {}

  SimVerdict verdict() const;
  bool passed() const { return verdict() == SimVerdict::pass; }
  // Returns true if the run is inconclusive because a command could not be simulated.
  bool abandoned() const;
  const std::string& message() const;
  const FaultPlan& plan() const;
  std::size_t fault_count() const;
  // Returns a hash of all events. Equal runs have equal fingerprints.
  const std::string& fingerprint() const;
  // Returns the programs' lines, the faults and the changes of state, in the order of time.
  const std::vector<SimLogLine>& log() const;
  // Returns a self-contained page with the timeline and the log.
  std::string html() const;

 private:
  std::shared_ptr<const library::RunRecord> record_;
};

// Runs the test twice under the plan, and compares the two runs.
[[nodiscard]] RunReport replay(const SimTest& test, const FaultPlan& plan);

struct SearchOptions {
  std::int64_t runs = 200;
  std::uint64_t first_seed = 0;  // Each run takes the next seed. The plan of seed 0 has no faults.
  // The kinds of fault to generate. If empty, the defaults of docs/reference/own-code.md apply.
  std::vector<std::string> faults = {};
  int max_faults = 5;                // In one plan.
  std::int64_t shrink_runs = 2'000;  // The limit on runs for shrinking; 0 turns it off.
};

struct SearchReport {
  SimVerdict verdict = SimVerdict::inconclusive;
  std::string message = {};
  std::int64_t runs = 0;                  // The number of seeds.
  std::uint64_t seed = 0;                 // The seed of the last run.
  std::optional<RunReport> failure = {};  // The run that failed, after shrinking, or was abandoned.
  // How many faults took effect, by kind, and at each crash point that a program reached.
  std::map<std::string, std::int64_t> faults = {};
  std::map<std::string, std::int64_t> crash_points = {};

  bool passed() const { return verdict == SimVerdict::pass; }
};

// Runs the test under generated plans until one fails, and shrinks that plan.
[[nodiscard]] SearchReport explore(const SimTest& test, const SearchOptions& options = {});

// The plans that explore() tries with these options. Copies are cheap.
class FaultPlans {
 public:
  // Runs the test a few times, to learn its hosts, its crash points and when it is busy.
  explicit FaultPlans(const SimTest& test, const SearchOptions& options = {});

  FaultPlan of_seed(std::uint64_t seed) const;
  // Returns the plans that are one step simpler, starting with the largest steps.
  std::vector<FaultPlan> simpler_than(const FaultPlan& plan) const;

 private:
  std::shared_ptr<const library::PlanGenerator> generator_;
};

namespace library {
// Searches until the result is conclusive. Throws UsageError if `options.runs` are not enough.
void refuse_inconclusive(const std::string& call, const SimTest& test, SearchOptions options);
}  // namespace library

std::ostream& operator<<(std::ostream& out, SimVerdict verdict);
std::ostream& operator<<(std::ostream& out, const FaultPlan& plan);
std::ostream& operator<<(std::ostream& out, const SimLogLine& line);
std::ostream& operator<<(std::ostream& out, const RunReport& report);
std::ostream& operator<<(std::ostream& out, const SearchReport& report);

}  // namespace drydock
