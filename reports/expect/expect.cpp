#include "reports/expect/expect.hpp"

#include <algorithm>
#include <limits>

#include "reports/record/numbers.hpp"

namespace drydock::reports {
namespace {

// The quantile of values of which some never came; none if it is one of those.
std::optional<std::int64_t> quantile_of(const std::vector<std::optional<std::int64_t>>& values,
                                        std::int64_t percent) {
  constexpr std::int64_t kNever = std::numeric_limits<std::int64_t>::max();
  std::vector<std::int64_t> sample;
  for (const auto& value : values) sample.push_back(value.value_or(kNever));
  const std::int64_t found = quantile(std::move(sample), percent);
  if (found == kNever) return std::nullopt;
  return found;
}

}  // namespace

bool allows_some(const Expectation& expectation) {
  switch (expectation.comparison) {
    case Comparison::greater:
    case Comparison::greater_equal: return true;
    case Comparison::equal:
    case Comparison::less_equal: return expectation.bound.value_or(0) > 0;
    case Comparison::less: return expectation.bound.value_or(0) > 1;
  }
  return false;
}

bool allow(const std::vector<Expectation>& expectations, Metric count) {
  return std::ranges::any_of(expectations, [&](const Expectation& expectation) {
    return expectation.metric == count && allows_some(expectation);
  });
}

std::string value_text(Metric metric, std::optional<std::int64_t> value) {
  if (!value) return "never";
  return is_time(metric) ? duration_text(*value) : std::to_string(*value);
}

std::optional<std::int64_t> figure_of(const Expectation& expectation,
                                      const std::vector<std::optional<std::int64_t>>& values) {
  if (const auto percent = percent_of(expectation.over)) return quantile_of(values, *percent);
  std::int64_t total = 0;
  for (const auto& value : values) total += value.value_or(0);
  return total;
}

bool applies_to(const Expectation& expectation, const CellId& cell) {
  return std::all_of(expectation.cells.begin(), expectation.cells.end(), [&](const auto& wanted) {
    const auto found = cell.find(wanted.first);
    return found != cell.end() && found->second == wanted.second;
  });
}

bool holds_for(const Expectation& expectation, std::optional<std::int64_t> value) {
  if (!expectation.bound) return !value;
  if (!value) return false;
  switch (expectation.comparison) {
    case Comparison::equal: return *value == *expectation.bound;
    case Comparison::less_equal: return *value <= *expectation.bound;
    case Comparison::less: return *value < *expectation.bound;
    case Comparison::greater_equal: return *value >= *expectation.bound;
    case Comparison::greater: return *value > *expectation.bound;
  }
  return false;
}

bool holds_in(const Expectation& expectation, const RunResult& run) {
  if (is_outage(expectation.metric) && !run.fault_took_effect()) return false;
  if (missing_probe(expectation, run) || !why_unmeasured(expectation, run).empty()) return false;
  return holds_for(expectation, value_of(expectation, run));
}

std::optional<std::int64_t> value_of(const Expectation& expectation, const RunResult& run) {
  return definition_of(expectation.metric).value(run, expectation);
}

}  // namespace drydock::reports
