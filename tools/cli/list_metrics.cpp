// drydock list metrics: prints docs/reference/metrics.md from the table of metrics.
#include <fmt/format.h>

#include <string>
#include <utility>
#include <vector>

#include "reports/expect/metrics.hpp"
#include "tools/cli/commands.hpp"

namespace drydock::cli {
namespace {

using reports::MetricDef;

constexpr std::string_view kMetricsIntroduction = R"(# Metrics

[Writing a drill](../guide/writing-a-drill.md#expectations) explains expectations, and
[How a run is measured](measurements.md) explains messages, outages and waits.

| Column | Meaning |
|---|---|
| Unit | `every_run`, `p50`, `p90` and `p99` work with every unit, and `total` with every unit but time. |
| `of` | What the key `of` can name. By default, an optional one covers all of them. |
| Examines | The evidence for the figure. An expectation that examined nothing [does not pass](verdicts.md#evidence). |
| Needs | What the drill or the run must have. Only `--world sim` has every probe. If a run lacks one, the expectation is reported as not checked, and the result is inconclusive (status 4). |
| If false | The verdict if an expectation about the metric is false. |

For each run, `metrics` in `result.json` has the measured values that need no `of`, wait site, stage, inventory or expectation.
Times are in nanoseconds there, and `never` is null. The run's `unmeasured` lists those for which nothing was examined.
)";

std::string_view unit_column(MetricDef::Unit unit) {
  using Unit = MetricDef::Unit;
  switch (unit) {
    case Unit::count: break;
    case Unit::bytes: return "bytes";
    case Unit::per_second: return "per second";
    case Unit::percent: return "percent";
    case Unit::time: return "time";
    case Unit::time_or_never: return "time or `never`";
  }
  return "count";
}

std::string owner_column(const MetricDef& metric) {
  const std::string owner(text_of(metric.owner));
  return owner.empty() || metric.needs_owner() ? owner : owner + " (optional)";
}

std::string needs_column(const MetricDef& metric) {
  std::vector<std::string> needs;
  if (metric.has(MetricDef::kStore)) needs.emplace_back("a readable store");
  if (metric.needs_fault()) needs.emplace_back("a fault");
  if (metric.has(MetricDef::kFencing)) needs.emplace_back("fencing");
  if (metric.has(MetricDef::kControllers)) needs.emplace_back("controllers");
  if (metric.has(MetricDef::kElections)) needs.emplace_back("controllers or DLedger");
  if (metric.has(MetricDef::kKubernetes)) needs.emplace_back("pods");
  if (metric.has(MetricDef::kInventory)) needs.emplace_back("an inventory");
  if (const auto part = metric.source.part)
    needs.push_back(fmt::format("a {}", definition_of(*part).words));
  if (metric.has(MetricDef::kExpectation)) needs.emplace_back("an expectation that names it");
  if (metric.probe) needs.push_back(fmt::format("probe `{}`", name_of(*metric.probe)));
  return fmt::format("{}", fmt::join(needs, ", "));
}

}  // namespace

int list_metrics() {
  fmt::print("{}", kMetricsIntroduction);
  for (const reports::MetricFamily& family : reports::metric_families()) {
    fmt::print("\n## {}\n\n| Metric | Meaning | Unit | `of` | Examines | Needs | If false |\n",
               family.title);
    fmt::print("|---|---|---|---|---|---|---|\n");
    for (const MetricDef& metric : family.metrics) {
      fmt::print("| `{}` | {} | {} | {} | {} | {} | `{}` |\n", metric.name, metric.description,
                 unit_column(metric.unit), owner_column(metric), metric.source.counts,
                 needs_column(metric), name_of(metric.if_false));
    }
  }
  return 0;
}

}  // namespace drydock::cli
