// One call of a test, and the phases of its run.
#pragma once

#include <memory>

#include "tools/library/programs.hpp"

namespace drydock::library {

inline constexpr const char* kCheckedNothing =
    "the test checked nothing; it has no invariant, and reached no require()";

struct TestRun {
  // Implements Sim::run.
  void run(const SimPhases& phases);

  RunRecord& record;
  Declarations declared = {};
  bool started = false;
  // They outlive the test's own variables, which may hold files and sockets.
  std::unique_ptr<scenarios::SimWorld> world = {};
  std::unique_ptr<Programs> programs = {};
};

// Calls the test once. Throws UsageError. With `copy`, which counts the runs of one plan from 0,
// the system calls of commands are logged.
std::shared_ptr<RunRecord> run_test(const SimTest& test, const FaultPlan& plan,
                                    std::optional<int> copy = {});

// Throws a UsageError that names `call` if the test is empty, or if this thread is inside a test.
void check_can_run(const std::string& call, const SimTest& test);

}  // namespace drydock::library
