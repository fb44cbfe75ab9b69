// Finds the faults of a run that did less than the plan asked for.
#pragma once

#include <optional>

#include "reports/record/drill_result.hpp"

namespace drydock::reports {

// Returns true if the fault never fired or found nothing to break. If every copy of a group is
// destroyed, it does not matter that nothing was left to promote or to destroy.
bool has_missed(const FaultFact& fault, const RunResult& run);

// Returns the doubt about fault number `index` of the run, if it missed, met nothing or was cut
// short. The doubt is not decisive.
std::optional<Doubt> doubt_of_fault(std::size_t index, const RunResult& run);

// Returns the doubt about a fault on whose missing part the expectation depends. An outage depends
// on there being a fault that met something. A limit on a time or on failed sends depends on the
// full length of each fault, unless the cluster had recovered before that fault ended.
std::optional<Doubt> fault_doubt_under(const Expectation& expectation, const RunResult& run);

}  // namespace drydock::reports
