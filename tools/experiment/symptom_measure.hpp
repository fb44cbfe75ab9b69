// Compares a symptom other than a loss with what a run with fewer faults shows of it.
#pragma once

#include "reports/diagnosis/diagnosis.hpp"
#include "tools/experiment/removals.hpp"

namespace drydock::cli {

// `whole` must outlive the result.
Measure measure_of(const reports::Diagnosis& found, const reports::RunResult& whole);

// The run with the fewest faults can show a cause that the whole run hides. It can also show that
// the symptom does not need what the whole run has recorded.
reports::RootCause proved_cause(const reports::Diagnosis& found, const reports::RunResult& whole,
                                const reports::Blame& blame, const reports::RunResult& smallest);

}  // namespace drydock::cli
