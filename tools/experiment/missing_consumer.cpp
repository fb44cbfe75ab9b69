#include "tools/experiment/missing_consumer.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "reports/expect/expect.hpp"
#include "reports/expect/metrics.hpp"
#include "scenarios/src/drill/conf_findings.hpp"

namespace drydock::cli {
namespace {

bool needs_consumer(const reports::Expectation& expectation, reports::Demands demands) {
  // The form `metric >= 0` only allows damage.
  if (expectation.comparison == reports::Comparison::greater_equal && expectation.bound == 0)
    return false;
  using enum reports::Metric;
  switch (expectation.metric) {
    case delivered:
    case delivered_again:
    case undelivered:
    case delivery_skipped:
    case expired_unread: return true;
    // The drills that exploration saves have these three, even if their consumer was removed.
    case delivered_gone:
    case delivered_out_of_order:
    case delivery_rewind: return demands == reports::Demands::all || expectation.item < 0;
    default: return false;
  }
}

}  // namespace

void report_missing_consumer(scenarios::Experiment& experiment) {
  for (const reports::Expectation& expectation : experiment.drill.expectations) {
    const auto checks_it = [&](const scenarios::Cell& cell) {
      return applies_to(expectation, cell.id) && !drill_of(experiment, cell).consumers.empty();
    };
    if (!needs_consumer(expectation, experiment.drill.demands) ||
        std::ranges::any_of(experiment.cells, checks_it))
      continue;
    scenarios::add_once(
        experiment.facts.unsimulated,
        fmt::format("{} is not checked, because there is no consumer. Add one to the "
                    "drill's load, or give the main job --faults single.",
                    name_of(expectation.metric)));
  }
}

}  // namespace drydock::cli
