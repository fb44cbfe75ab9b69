// Plans of faults for RapidCheck. Link with -lrapidcheck.
#pragma once

#include <rapidcheck.h>

#include <sstream>

#include "tools/library/drydock/sim.hpp"

namespace drydock {

// Returns a generator of the test's plans. They shrink to fewer and simpler faults. The call runs
// the test a few times, so make it outside the property if the test does not depend on its inputs.
// It throws UsageError if explore() would be inconclusive.
inline rc::Gen<FaultPlan> fault_plans(const SimTest& test, const SearchOptions& options = {}) {
  library::refuse_inconclusive("fault_plans", test, options);
  const FaultPlans plans(test, options);
  return [plans](rc::Random random, int /*size*/) {
    return rc::shrinkable::shrinkRecur(plans.of_seed(random.next() >> 32),
                                       [plans](const FaultPlan& plan) {
                                         return rc::seq::fromContainer(plans.simpler_than(plan));
                                       });
  };
}

// Fails the property if the test fails under the plan. A run that is inconclusive or has no fault
// is discarded, so that it does not count as a success. An abandoned run fails the property.
inline void rc_assert_passes(const SimTest& test, const FaultPlan& plan) {
  using Case = rc::detail::CaseResult;
  const RunReport report = replay(test, plan);
  if (report.verdict() == SimVerdict::inconclusive && !report.abandoned())
    throw Case(Case::Type::Discard, report.message());
  if (!report.passed()) throw Case(Case::Type::Failure, (std::ostringstream() << report).str());
  RC_PRE(report.fault_count() > 0U);
}

}  // namespace drydock
