// The rows of the table of metrics that describe the checks of the user's own programs.
#pragma once

#include "reports/expect/metrics.hpp"

namespace drydock::reports {

constexpr Metric metric_of(CheckKind kind) {
  return static_cast<Metric>(static_cast<int>(Metric::check_missing) + static_cast<int>(kind));
}

template <CheckKind Kind>
Examined examine_checks(const RunResult& run, const Expectation& /*expectation*/) {
  Examined examined{.no_value = "no check of this kind has an answer"};
  if (!run.application) return examined;
  for (const CheckReport& report : run.application->checks) {
    if (report.check.kind == Kind && report.answered) examined = {examined.count + report.examined};
  }
  return examined;
}

inline Examined examine_programs(const RunResult& run, const Expectation& /*expectation*/) {
  if (!run.application) return {.no_value = "the drill has no programs"};
  return {std::ssize(run.application->programs)};
}

inline constexpr std::string_view kCheckRemedy = "Add programs and such a check to the drill.";
template <CheckKind Kind>
inline constexpr MetricSource kCheckedKeys{"keys", examine_checks<Kind>, "no key was checked",
                                           kCheckRemedy};
inline constexpr MetricSource kOwnPrograms{"programs", examine_programs, "", kCheckRemedy};

inline Examined examine_pauses(const RunResult& run, const Expectation& /*expectation*/) {
  if (!run.application || !run.application->longest_pause_ns())
    return {.no_value = "no checked fact of a server or a client had a key during a fault"};
  return {1};
}
inline constexpr MetricSource kPausedFacts{"facts", examine_pauses, "", kCheckRemedy};

inline Examined examine_assertions(const RunResult& run, const Expectation& /*expectation*/) {
  if (!run.application || run.application->assertions.empty())
    return {.no_value = "no program has reported an assertion"};
  return {std::ssize(run.application->assertions)};
}
inline constexpr MetricSource kAssertions{"assertions", examine_assertions, "",
                                          "Add assertions to a program."};

template <CheckKind Kind>
constexpr MetricDef check_metric(std::string_view name, std::string_view description) {
  return {.metric = metric_of(Kind),
          .source = kCheckedKeys<Kind>,
          .name = name,
          .description = description,
          .value = [](const RunResult& run, const Expectation&) -> MetricValue {
            std::int64_t failed = 0;
            if (!run.application) return failed;
            for (const CheckReport& report : run.application->checks)
              failed += report.check.kind == Kind && report.answered ? report.failed : 0;
            return failed;
          }};
}

inline constexpr MetricDef kCheckMetrics[] = {
    check_metric<CheckKind::every>("check.missing", "Keys that fail a check `every`."),
    check_metric<CheckKind::only>("check.unexpected", "Keys that fail a check `only`."),
    check_metric<CheckKind::once>("check.repeated", "Keys that fail a check `once`."),
    check_metric<CheckKind::in_order>("check.out_of_order", "Keys that fail a check `in_order`."),
    {.metric = Metric::check_stalls,
     .source = kOwnPrograms,
     .name = "check.stalls",
     .description = "Programs and facts that did not recover after the faults.",
     .value = [](const RunResult& run, const Expectation&) -> MetricValue {
       return run.application ? std::ssize(run.application->stalls) : 0;
     },
     .if_false = Verdict::liveness},
    {.metric = Metric::check_redeliveries,
     .source = kOwnPrograms,
     .name = "check.redeliveries",
     .description = "Messages that a consumer group of the programs has received again.",
     .value = [](const RunResult& run, const Expectation&) -> MetricValue {
       std::int64_t sum = 0;
       if (!run.application) return sum;
       for (const auto& [group, count] : run.application->redeliveries) sum += count;
       return sum;
     }},
    {.metric = Metric::check_longest_pause,
     .source = kPausedFacts,
     .name = "check.longest_pause",
     .description = "The longest time without a new key of a checked fact, after the first fault. "
                    "This is the outage that the clients saw.",
     .value = [](const RunResult& run, const Expectation&) -> MetricValue {
       return run.application ? run.application->longest_pause_ns().value_or(0) : 0;
     },
     .unit = MetricDef::Unit::time,
     .needs = MetricDef::kFault,
     .if_false = Verdict::slo},
    {.metric = Metric::check_assertions,
     .source = kAssertions,
     .name = "check.assertions",
     .description = "Assertions in the programs' own code that were broken.",
     .value = [](const RunResult& run, const Expectation&) -> MetricValue {
       if (!run.application) return 0;
       return std::ranges::count_if(run.application->assertions, &AssertionReport::is_broken);
     }},
};

}  // namespace drydock::reports
