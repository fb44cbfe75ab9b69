#include "reports/suite/comparison.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>

#include "reports/record/numbers.hpp"

namespace drydock::reports {
namespace {

constexpr std::int64_t kNoRecovery = std::numeric_limits<std::int64_t>::max();
constexpr std::int64_t kNsPerSecond = 1'000'000'000;

struct ComparedFault {
  const char* key;
  const char* label;
};
constexpr ComparedFault kComparedFaults[] = {{"process-kill", "process kill"},
                                             {"node-crash", "node crash"},
                                             {"io-hang", "I/O hang"},
                                             {"partition", "partition"},
                                             {"control-plane-outage", "crash, no control plane"},
                                             {"disk-loss", "disk loss"},
                                             {"zone-loss", "zone loss"}};

// The faults end after the window, so that the store can be read. Writes that resume only then
// count as never.
std::int64_t outage_within(const RunResult& run, std::int64_t window_ns) {
  const RtoReport& rto = run.rto;
  if (!rto.fault_ns || !rto.client_ns) return kNoRecovery;
  const std::int64_t outage_ns = std::max(*rto.fault_ns, *rto.client_ns);
  return std::max(outage_ns, rto.steady_ns.value_or(kNoRecovery)) < window_ns ? outage_ns
                                                                              : kNoRecovery;
}

// Returns how long the operator, who injects the later faults, took to act. It is 0 if writes had
// resumed by then.
std::int64_t operator_wait(const RunResult& run, std::int64_t outage_ns) {
  std::int64_t wait_ns = 0;
  for (const FaultFact& fault : run.faults) {
    const std::int64_t after_ns = fault.began_ns - run.faults.front().began_ns;
    if (after_ns < outage_ns) wait_ns = std::max(wait_ns, after_ns);
  }
  return wait_ns;
}

// Returns the time in the stages that are inputs of the drill, apart from the operator's.
std::int64_t assumed_stages(const RunResult& run) {
  const DetailedStageTimes stages = run.rto.detailed_stages_ns.value_or(DetailedStageTimes{});
  std::int64_t others_ns = 0;
  for (std::size_t i = 0; i < stages.size(); ++i) {
    const auto stage = static_cast<DetailedStage>(i);
    if (is_assumed(stage) && stage != DetailedStage::operator_delay) others_ns += stages.at(i);
  }
  return others_ns;
}

ModeFigure outage_figure(const RunList& runs, std::int64_t window_ns) {
  std::vector<std::int64_t> outages;
  std::int64_t mostly_assumed = 0;
  // If one run recovered before the operator acted, the mode does not depend on the operator.
  const bool needs_operator = std::ranges::all_of(runs, [window_ns](const RunResult& run) {
    return operator_wait(run, outage_within(run, window_ns)) > 0;
  });
  for (const RunResult& run : runs) {
    if (!run.fault_took_effect()) continue;
    const std::int64_t outage_ns = outages.emplace_back(outage_within(run, window_ns));
    const std::int64_t assumed_ns =
        assumed_stages(run) + (needs_operator ? operator_wait(run, outage_ns) : 0);
    if (outage_ns != kNoRecovery && 2 * assumed_ns > outage_ns) ++mostly_assumed;
  }
  if (outages.empty()) return {};
  const auto at = [&outages](std::int64_t percent) {
    const std::int64_t ns = quantile(outages, percent);
    return ns == kNoRecovery ? std::nullopt : std::optional(ns);
  };
  const auto seconds = [](std::optional<std::int64_t> ns) {
    return ns ? std::to_string((*ns + kNsPerSecond / 2) / kNsPerSecond) : "never";
  };
  ModeFigure figure{.known = true, .value = at(50), .p99 = at(99)};
  figure.assumed = figure.value && 2 * mostly_assumed > std::ssize(outages);
  figure.text = seconds(figure.value);
  if (figure.value) figure.text += "/" + seconds(figure.p99) + (figure.assumed ? "*" : "");
  return figure;
}

ModeFigure plain_figure(std::int64_t value, std::string text) {
  return {.text = std::move(text), .known = true, .value = value, .p99 = value};
}

ModeFigure counted_figure(std::int64_t count) { return plain_figure(count, count_text(count)); }

// Returns the highest count of any run. A store that was not read makes it unknown.
template <typename Count>
ModeFigure highest_count(const RunList& runs, Count count) {
  if (runs.empty()) return {};
  std::int64_t most = 0;
  for (const RunResult& run : runs) most = std::max<std::int64_t>(most, count(run.loss));
  const auto was_read = [](const RunResult& run) { return run.loss.read; };
  if (most == 0 && !std::ranges::all_of(runs, was_read)) return {.text = "unknown"};
  return counted_figure(most);
}

ModeFigure loss_figure(const RunList& runs) {
  const auto lost = [](const LossReport& loss) { return std::ssize(loss.lost) + loss.excused; };
  ModeFigure figure = highest_count(runs, lost);
  figure.total_loss = std::ranges::any_of(runs, [&lost](const RunResult& run) {
    return run.loss.acked > 0 && lost(run.loss) == run.loss.acked;
  });
  if (figure.total_loss) figure.text = "all";
  return figure;
}

void add_figure(ComparedSection& section, const char* key, const char* label, ModeFigure figure) {
  auto row = std::ranges::find(section.rows, key, &ComparedRow::key);
  if (row == section.rows.end()) row = section.rows.insert(row, {key, label});
  row->figures.push_back(std::move(figure));
}

void add_steady_state(const DrillResult& steady, std::int64_t duration_ns,
                      ComparedSection& section) {
  const RunResult none;
  const RunResult& run =
      steady.cells.empty() || steady.cells[0].runs.empty() ? none : steady.cells[0].runs[0];
  const SendsReport sends = run.sends.empty() ? SendsReport{} : run.sends.front();
  const auto add = [&](const char* key, const char* label, std::int64_t value, bool is_time) {
    const ModeFigure figure =
        is_time ? plain_figure(value, duration_text(value)) : counted_figure(value);
    add_figure(section, key, label, sends.acked > 0 ? figure : ModeFigure{});
  };
  const Traffic traffic = run.traffic.value_or(Traffic{});
  const std::int64_t messages = std::max<std::int64_t>(run.loss.acked, 1);
  add("sends_per_s", "sends per second", sends.acked * kNsPerSecond / duration_ns, false);
  add("latency_p50_ns", "median latency", sends.p50_ns, true);
  add("latency_p99_ns", "p99 latency", sends.p99_ns, true);
  add("written_bytes", "bytes written/message", traffic.written_bytes / messages, false);
  add("sent_bytes", "bytes sent/message", traffic.sent_bytes / messages, false);
}

bool is_zero_everywhere(const ComparedRow& row) {
  return std::ranges::all_of(
      row.figures, [](const ModeFigure& figure) { return figure.known && figure.value == 0; });
}

std::int64_t largest_value(const ComparedRow& row) {
  std::int64_t most = 1;
  for (const ModeFigure& figure : row.figures) {
    if (!figure.total_loss)
      most = std::max({most, figure.value.value_or(0), figure.p99.value_or(0)});
  }
  return most;
}

// The dark part of a bar is the value, and the light part reaches the 99th percentile.
std::string chart_bar(const std::string& mode, const ModeFigure& figure, std::int64_t scale) {
  const auto percent = [&](std::optional<std::int64_t> value) {
    if (!figure.known) return std::int64_t{0};
    return figure.total_loss ? 100 : value.value_or(scale) * 100 / scale;
  };
  const bool unbounded = figure.known && (!figure.value || figure.total_loss);
  return fmt::format(
      R"(<span>{}</span><i{}><b style="width:{}%"></b><b style="width:{}%"></b></i><span>{}</span>)",
      mode, unbounded ? R"( class="unbounded")" : "", percent(figure.value),
      percent(figure.p99) - percent(figure.value), figure.text);
}

}  // namespace

void add_mode(const ComparedMode& mode, const DrillResult& faults, const DrillResult& steady,
              HaComparison& comparison) {
  std::vector<ComparedSection>& sections = comparison.sections;
  if (sections.empty()) {
    sections = {{"outage_ns", "Down (median/p99, s)"},
                {"acked_loss", "Acked lost (worst run)"},
                {"duplicates", "Duplicates (worst run)"},
                {"steady_state", "Steady state", false},
                {"needs", "Needs", false}};
  }
  comparison.modes.push_back(mode.name);
  for (const auto& [key, label] : kComparedFaults) {
    const auto cell = std::ranges::find(faults.cells, CellId{{"fault", key}}, &CellResult::id);
    const RunList none;
    const RunList& runs = cell == faults.cells.end() ? none : cell->runs;
    add_figure(sections[0], key, label, outage_figure(runs, mode.window_ns));
    add_figure(sections[1], key, label, loss_figure(runs));
    add_figure(sections[2], key, label,
               highest_count(runs, [](const LossReport& loss) { return loss.duplicates; }));
  }
  add_steady_state(steady, mode.steady_ns, sections[3]);
  add_figure(sections[4], "broker_hosts", "hosts for brokers", counted_figure(mode.broker_hosts));
  add_figure(sections[4], "other_hosts", "other hosts", counted_figure(mode.other_hosts));
  add_figure(sections[4], "disks", "disks for messages", counted_figure(mode.disks));
}

std::vector<std::string> modes_with_loss(const HaComparison& comparison) {
  std::vector<std::string> modes;
  for (std::size_t i = 0; i < comparison.modes.size(); ++i) {
    const auto loses = [i](const ComparedRow& row) { return row.figures[i].value > 0; };
    if (std::ranges::any_of(comparison.sections[1].rows, loses))
      modes.push_back(comparison.modes[i]);
  }
  return modes;
}

Rows comparison_table(const HaComparison& comparison) {
  const std::size_t modes = comparison.modes.size();
  Rows rows;
  const auto add = [&rows](std::string label, std::vector<std::string> cells) {
    cells.insert(cells.begin(), std::move(label));
    rows.push_back(std::move(cells));
  };
  for (const ComparedSection& section : comparison.sections) {
    add(section.title, rows.empty() ? comparison.modes : std::vector<std::string>(modes));
    std::size_t zero_rows = 0;
    for (const ComparedRow& row : section.rows) {
      if (section.by_fault && is_zero_everywhere(row)) {
        ++zero_rows;
        continue;
      }
      std::vector<std::string> cells;
      for (const ModeFigure& figure : row.figures) cells.push_back(figure.text);
      add("  " + row.label, std::move(cells));
    }
    if (zero_rows == 0) continue;
    add(zero_rows == section.rows.size() ? "  any fault" : "  other faults",
        std::vector<std::string>(modes, "0"));
  }
  return rows;
}

// All of its text comes from this file and from the fixed names of the modes.
std::string comparison_chart(const HaComparison& comparison) {
  std::string html;
  for (const ComparedSection& section : comparison.sections) {
    std::int64_t common_scale = 1;
    for (const ComparedRow& row : section.rows)
      common_scale = std::max(common_scale, largest_value(row));
    std::string panels;
    for (const ComparedRow& row : section.rows) {
      if (is_zero_everywhere(row)) continue;
      panels += fmt::format("<figure><figcaption>{}</figcaption>\n", row.label);
      for (std::size_t i = 0; i < row.figures.size(); ++i) {
        panels += chart_bar(comparison.modes[i], row.figures[i],
                            section.by_fault ? common_scale : largest_value(row));
      }
      panels += "</figure>\n";
    }
    if (!panels.empty())
      html += fmt::format("<h3>{}</h3>\n<div class=\"chart\">\n{}</div>\n", section.title, panels);
  }
  return html;
}

}  // namespace drydock::reports
