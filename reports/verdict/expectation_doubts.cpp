#include "reports/verdict/expectation_doubts.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "reports/expect/expect.hpp"
#include "reports/record/numbers.hpp"
#include "reports/verdict/fault_doubts.hpp"

namespace drydock::reports {
namespace {

Doubt not_measured(const Expectation& expectation, DoubtKind kind, std::string_view why,
                   std::string_view remedy) {
  return {.kind = kind,
          .text = fmt::format("{} was not measured, because {}", quantity_of(expectation), why),
          .remedy = std::string(remedy),
          .expectation = text_of(expectation)};
}

std::optional<Doubt> doubt_of_reading(const Expectation& expectation, const RunResult& run) {
  const MetricSource& source = definition_of(expectation.metric).source;
  const auto [value, examined] = read_metric(expectation, run);
  const bool holds = holds_for(expectation, value);
  const bool has_value = examined.no_value.empty();
  const bool is_wrong_count = !holds && value && !is_time(expectation.metric);
  if (has_value && (claims_nothing(expectation) || is_wrong_count)) return std::nullopt;
  if (auto doubt = doubt_before_runs(expectation, run.scope.lacks)) return doubt;
  // A run without a value may be the worst one, so other seeds cannot stand in for it.
  if (!has_value)
    return not_measured(expectation, DoubtKind::incomplete, examined.no_value, source.remedy);
  if (expectation.over == Over::every_run && holds && value &&
      !holds_for(expectation, examined.with_rest(*value)))
    return doubt_of_rest(expectation, examined.rest);
  if (examined.count > 0) return std::nullopt;
  return not_measured(expectation, DoubtKind::unmeasured, source.if_none, source.remedy);
}

}  // namespace

std::optional<Doubt> doubt_before_runs(const Expectation& expectation,
                                       const std::set<DrillPart>& lacks) {
  const auto part = missing_part(expectation, definition_of(expectation.metric).source, lacks);
  if (!part || claims_nothing(expectation)) return std::nullopt;
  const DrillPartDef& missing = definition_of(*part);
  return Doubt{.kind = DoubtKind::unmeasured,
               .text = fmt::format("{} cannot be measured, because there is no {}",
                                   quantity_of(expectation), missing.words),
               .remedy = std::string(missing.remedy),
               .expectation = text_of(expectation)};
}

Doubt doubt_of_rest(const Expectation& expectation, std::int64_t rest) {
  const MetricSource& source = definition_of(expectation.metric).source;
  return {.kind = DoubtKind::incomplete,
          .text = fmt::format("{} is undecided, because {} {}", quantity_of(expectation),
                              count_text(rest), source.rest),
          .remedy = std::string(source.remedy),
          .expectation = text_of(expectation)};
}

std::optional<Doubt> doubt_of(const Expectation& expectation, const RunResult& run,
                              Demands demands) {
  const MetricDef& metric = definition_of(expectation.metric);
  if (const std::optional<Probe> probe = missing_probe(expectation, run)) {
    return Doubt{.kind = DoubtKind::missing_probe,
                 .text = quantity_of(expectation) + ": " + why_not_checked(*probe),
                 .remedy = "Use --world sim, or remove the expectation.",
                 .expectation = text_of(expectation)};
  }
  if (metric.has(MetricDef::kStore) && !run.loss.read) return std::nullopt;  // The run says so.
  if (metric.has(MetricDef::kOutage) && !run.fault_took_effect()) {
    const auto breaks = [](const FaultFact& fault) { return fault.breaks; };
    const bool only_steps = !run.faults.empty() && std::ranges::none_of(run.faults, breaks);
    return not_measured(expectation, DoubtKind::fault_missed, "no fault took effect",
                        only_steps
                            ? "Add a fault, because the plan's steps break nothing."
                            : "Check the faults' triggers and targets, or lengthen phases/hold.");
  }
  std::optional<Doubt> doubt = doubt_of_reading(expectation, run);
  if (doubt) {
    doubt->decisive = !(metric.generated && demands != Demands::all && expectation.item >= 0);
    return doubt;
  }
  // A fault that did less than planned does not excuse a failure.
  if (claims_nothing(expectation) || !holds_in(expectation, run)) return std::nullopt;
  doubt = fault_doubt_under(expectation, run);
  if (!doubt || demands != Demands::all) return std::nullopt;
  doubt->text = fmt::format("{} was not tested, because {}", quantity_of(expectation), doubt->text);
  doubt->decisive = true;
  doubt->expectation = text_of(expectation);
  return doubt;
}

}  // namespace drydock::reports
