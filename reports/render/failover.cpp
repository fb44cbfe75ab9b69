#include "reports/render/failover.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "engine/types/present.hpp"
#include "reports/expect/failover_metrics.hpp"
#include "reports/record/numbers.hpp"
#include "reports/render/layout.hpp"

namespace drydock::reports {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Election, broker, epoch, detected_ns, elected_ns, serving_ns)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Exclusion, broker, reason, began_ns, ended_ns)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(FailoverReport, elections, exclusions, single_copy_ns,
                                   shared_epochs, refused_peers)

namespace {

// Returns the failover times of the runs that had one.
std::vector<std::int64_t> failover_times(const CellResult& cell) {
  std::vector<std::int64_t> times;
  for (const RunResult& run : cell.runs) {
    if (const MetricValue time = failover_time(run, {})) times.push_back(*time);
  }
  return times;
}

std::string exclusion_cause(const Exclusion& exclusion) {
  if (exclusion.reason == "election") return "another master was elected";
  if (exclusion.reason == "disconnected") return "its connection to the master ended";
  if (exclusion.reason == "lagging") return "it lagged for longer than haMaxTimeSlaveNotCatchup";
  return "it had not connected to the master";
}

// Counts from the run's fault, or from the start of the run if there was none before.
std::string exclusion_start(const RunResult& run, const Exclusion& exclusion) {
  const bool after_fault = run.fault_took_effect() && run.fault()->began_ns <= exclusion.began_ns;
  if (!after_fault) return duration_text(exclusion.began_ns) + " after the start";
  return duration_text(exclusion.began_ns - run.fault()->began_ns) + " after the fault";
}

std::string exclusion_length(const Exclusion& exclusion) {
  if (exclusion.ended_ns < 0) return "until the end";
  return "for " + duration_text(exclusion.ended_ns - exclusion.began_ns);
}

}  // namespace

std::string failover_in_words(const CellResult& cell) {
  const auto has_fault = [](const RunResult& run) {
    return run.failover && run.fault_took_effect();
  };
  if (std::ranges::none_of(cell.runs, has_fault)) return "";
  const std::vector<std::int64_t> times = failover_times(cell);
  if (times.empty()) return "none";
  std::string median = duration_text(quantile(times, 50));
  if (times.size() == cell.runs.size()) return median;
  return fmt::format("{} in {} of {}", median, times.size(), cell.runs.size());
}

std::string exclusion_in_words(const CellResult& cell) {
  for (const RunResult& run : cell.runs) {
    if (!run.failover) continue;
    for (const Exclusion& exclusion : run.failover->exclusions) {
      if (exclusion.reason == "election") continue;
      if (exclusion.reason == "never-joined") {
        return fmt::format(
            "{} never joined the SyncStateSet after the migration, so it cannot be elected (seed "
            "{})",
            exclusion.broker, run.seed);
      }
      return fmt::format("{} left the SyncStateSet {}, {}, because {} (seed {})", exclusion.broker,
                         exclusion_start(run, exclusion), exclusion_length(exclusion),
                         exclusion_cause(exclusion), run.seed);
    }
  }
  return "";
}

std::string failover_tables(const DrillResult& result) {
  Rows times(1, {"failover", "runs with one", "min", "median", "max", "single copy (median)"});
  Rows exclusions(1, {"left the SyncStateSet (first seed)", "replica", "when", "how long", "why"});
  for (const CellResult& cell : result.cells) {
    if (cell.runs.empty() || !cell.runs.front().failover) continue;
    const std::string title = cell.id.empty() ? "all runs" : text_of(cell.id);
    const std::vector<std::int64_t> seen = failover_times(cell);
    std::vector<std::int64_t> alone;
    for (const RunResult& run : cell.runs) {
      if (run.failover) alone.push_back(run.failover->single_copy_ns);
    }
    times.push_back({title, fmt::format("{} of {}", seen.size(), cell.runs.size()), "-", "-", "-",
                     duration_text(quantile(alone, 50))});
    if (!seen.empty()) {
      times.back()[2] = duration_text(std::ranges::min(seen));
      times.back()[3] = duration_text(quantile(seen, 50));
      times.back()[4] = duration_text(std::ranges::max(seen));
    }
    const RunResult& first = cell.runs.front();
    for (const Exclusion& exclusion : present(first.failover).exclusions) {
      exclusions.push_back({title, exclusion.broker, exclusion_start(first, exclusion),
                            exclusion_length(exclusion), exclusion.reason});
    }
  }
  if (times.size() == 1) return "";
  return table_of(times, "lrrrrr") +
         (exclusions.size() == 1 ? "" : "\n" + table_of(exclusions, "lllll"));
}

nlohmann::json failover_json(const FailoverReport& report) { return report; }

FailoverReport failover_from(const nlohmann::json& json) { return json.get<FailoverReport>(); }

}  // namespace drydock::reports
