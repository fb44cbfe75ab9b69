// reports/expect has the metrics, and compares them with what a drill expects. reports/verdict
// draws the conclusions. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "reports/expect/metrics.hpp"
#include "reports/record/drill_result.hpp"

namespace drydock::reports {

// Whether an expectation speaks of this cell.
bool applies_to(const Expectation& expectation, const CellId& cell);
// Of a run. A time that never came satisfies `never` only if a fault took effect: without one there
// was no outage that could have lasted.
bool holds_in(const Expectation& expectation, const RunResult& run);
// A time that never came (no value) satisfies `never` and nothing else.
bool holds_for(const Expectation& expectation, std::optional<std::int64_t> value);
// None: never (of a time). A count is always there.
std::optional<std::int64_t> value_of(const Expectation& expectation, const RunResult& run);

// Returns the sum or the percentile that an expectation about several runs is compared with.
std::optional<std::int64_t> figure_of(const Expectation& expectation,
                                      const std::vector<std::optional<std::int64_t>>& values);
// Returns "140", "18.2 s" or "never".
std::string value_text(Metric metric, std::optional<std::int64_t> value);

// Returns true for the form `metric >= 0`, which only allows damage.
inline bool claims_nothing(const Expectation& expectation) {
  return expectation.comparison == Comparison::greater_equal && expectation.bound == 0;
}
// Whether the expectation can hold although the count is not 0.
bool allows_some(const Expectation& expectation);
// Whether any of them speaks of that count and can hold although it is not 0.
bool allow(const std::vector<Expectation>& expectations, Metric count);

}  // namespace drydock::reports
