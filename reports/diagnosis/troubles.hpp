// Describes what went wrong inside the cluster as the root cause of a symptom.
#pragma once

#include <string>

#include "reports/record/cause.hpp"
#include "reports/record/run_result.hpp"

namespace drydock::reports {

struct RootCause {
  Cause cause = Cause::bare_fault;
  std::string text;  // Completes "because ...", and names no fault. It may be empty.
  // If true, the cause is usually an effect of a fault, so a diagnosis names those that preceded
  // it.
  bool follows_faults = true;
};

RootCause cause_of(const Trouble& trouble, const RunResult& run);

}  // namespace drydock::reports
