// tools/library tests users' own programs. It puts them into the world of the drills, and shares
// the drills' formats for hosts and faults, their scheduler and their shrinker.
//
//   drydock/        the headers that users include
//   assertions, process, simulation, search   the public interface
//   declarations    from a test's calls to a checked topology and plan
//   programs        starts and restarts the programs, and resolves the targets of faults
//   interruptible_files   the crash points and the time of file operations
//   recorder        the log, the timeline and the events of a run
//   test_run        the phases of one run
//   fatal_signals   turns abort() into a finding
//   plan_generator  from a seed to a plan
//   report_text     reports as text and as a page
//   blocking        fibers for code that is not written as coroutines
//   command         unmodified executables, on top of sim/traced
//
// This file has what remains of a run.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "reports/record/run_result.hpp"
#include "reports/record/run_timeline.hpp"
#include "scenarios/src/drill/drill.hpp"
#include "sim/kernel/fingerprint.hpp"
#include "tools/library/search.hpp"

namespace drydock::sim::traced {
class CallLog;
}  // namespace drydock::sim::traced

namespace drydock::library {

struct RunRecord {
  FaultPlan plan;
  scenarios::Drill topology;  // Only hosts, disks, links and own programs are set.
  faults::Plan faults;
  SimPhases phases;
  std::vector<scenarios::OwnProgramSpec> restartable;

  SimVerdict verdict = SimVerdict::pass;
  std::string message;
  std::string signature;    // Failures with equal signatures count as the same failure.
  std::string usage_error;  // If it is not empty, the verdict means nothing.
  bool checked = false;     // Whether the test has checked anything.
  bool unfinished = false;  // Whether a fault has prevented a client or a verifier from finishing.
  bool abandoned =
      false;  // Whether the run has ended early, because a command cannot be simulated.
  std::map<std::string, bool> sometimes;

  // How often each program has reached each crash point. The key is (program, point).
  std::map<std::pair<std::string, std::string>, std::uint64_t> crash_points;
  // When a program has changed or synced a file under faults. A long run keeps the first ones.
  struct FileCall {
    std::int64_t time_ns = 0;
    const std::pair<std::string, std::string>* point = nullptr;  // A key of `crash_points`.
    std::uint64_t occurrence = 0;

    const std::string& program() const { return point->first; }
  };
  std::vector<FileCall> file_calls;
  std::vector<reports::FaultFact> fault_facts;
  std::vector<SimLogLine> log;
  reports::RunTimeline timeline;

  std::string fingerprint;
  std::vector<sim::EventRecord> events;  // Only the first ones of a long run.
  std::map<std::uint32_t, std::string> process_names;
  std::shared_ptr<sim::traced::CallLog> calls;  // It is null unless the run is to be compared.
  bool ran_commands = false;
  std::map<std::string, std::string> listings;  // The digest of each listed real directory.

  bool failed() const {
    return verdict == SimVerdict::fail || verdict == SimVerdict::not_deterministic;
  }
  // Only the first failure counts.
  void fail(const std::string& its_signature, const std::string& its_message) {
    if (failed() || abandoned) return;
    verdict = SimVerdict::fail;
    signature = its_signature;
    message = its_message;
  }
  void abandon(const std::string& why) {
    if (failed() || std::exchange(abandoned, true)) return;
    verdict = SimVerdict::inconclusive;
    message = why;
  }
  void doubt(const std::string& why) {
    if (verdict != SimVerdict::pass) return;
    verdict = SimVerdict::inconclusive;
    message = why;
  }
};

}  // namespace drydock::library
