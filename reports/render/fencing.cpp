#include "reports/render/fencing.hpp"

#include <algorithm>

#include "reports/fencing/takeovers.hpp"
#include "reports/record/numbers.hpp"
#include "reports/render/layout.hpp"

namespace drydock::reports {
namespace {

constexpr std::array kShown = {Stage::detect, Stage::fence, Stage::check, Stage::mount,
                               Stage::recover};

std::string title_of(const CellResult& cell) {
  return cell.id.empty() ? "all runs" : text_of(cell.id);
}

void add_counts(const CellResult& cell, Rows& rows) {
  std::vector<std::int64_t> totals;
  std::int64_t unreserved = 0;
  std::int64_t two_masters = 0;
  for (const RunResult& run : cell.runs) {
    if (!run.fencing) continue;
    const FencingReport& its = *run.fencing;
    const auto counts = std::to_array<std::int64_t>(
        {std::ssize(its.takeovers), run.ownership.foreign_writes, run.ownership.stale_reads,
         its.interrupted_recoveries, its.dual_writers, its.ghost_acks, its.ghost_acks_lost});
    totals.resize(counts.size());
    for (std::size_t i = 0; i < counts.size(); ++i) totals[i] += counts[i];
    unreserved = std::max(unreserved, its.unreserved_ns);
    two_masters = std::max(two_masters, its.two_masters_ns);
  }
  if (totals.empty()) return;
  rows.emplace_back(1, title_of(cell));
  for (const std::int64_t total : totals) rows.back().push_back(count_text(total));
  for (const std::int64_t longest : {unreserved, two_masters})
    rows.back().push_back(duration_text(longest));
}

std::vector<std::string> medians(const std::string& title, const std::vector<StageTimes>& runs) {
  std::vector<std::string> row(1, title);
  const auto add = [&](auto figure) {
    std::vector<std::int64_t> sample;
    for (const StageTimes& spans : runs) sample.push_back(figure(spans));
    row.push_back(duration_text(quantile(std::move(sample), 50)));
  };
  for (const Stage stage : kShown) {
    add([stage](const StageTimes& spans) { return spans[static_cast<std::size_t>(stage)]; });
  }
  add([](const StageTimes& spans) { return sum_of(spans) - spans.front(); });
  add(sum_of);
  return row;
}

void add_times(const CellResult& cell, Rows& rows) {
  std::vector<StageTimes> seen;
  std::vector<StageTimes> predicted;
  for (const RunResult& run : cell.runs) {
    const FencedTakeover* const takeover = run.fencing ? longest_takeover(*run.fencing) : nullptr;
    if (takeover == nullptr) continue;
    seen.push_back(takeover->stages_ns);
    predicted.push_back(takeover->predicted_ns);
  }
  if (seen.empty()) return;
  rows.push_back(medians(title_of(cell), seen));
  // There is no prediction for the recovery of a user's program.
  if (predicted.front()[static_cast<std::size_t>(Stage::recover)] > 0)
    rows.push_back(medians("  predicted", predicted));
}

}  // namespace

std::string fencing_tables(const DrillResult& result) {
  Rows counts(1, {"fencing (totals; longest times)", "takeovers", "I1", "I2", "I3", "dual writers",
                  "ghost acks", "of them lost", "unreserved", "two Masters"});
  Rows times(1, {"rto.service (medians)", "N: detect", "fence", "check", "mount", "recover", "M",
                 "N + M"});
  for (const CellResult& cell : result.cells) {
    add_counts(cell, counts);
    add_times(cell, times);
  }
  if (counts.size() == 1) return "";
  return table_of(counts, "lrrrrrrrrr") +
         (times.size() == 1 ? "" : "\n" + table_of(times, "lrrrrrrr"));
}

}  // namespace drydock::reports
