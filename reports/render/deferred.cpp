#include "reports/render/deferred.hpp"

#include <algorithm>
#include <array>

#include "reports/record/numbers.hpp"
#include "reports/render/layout.hpp"

namespace drydock::reports {
namespace {

// The names and members of one part of DeferredReport.
template <class Report, std::size_t kCounts>
struct DeferredPart {
  const char* name;
  std::optional<Report> DeferredReport::* report;
  std::array<std::pair<const char*, std::int64_t Report::*>, kCounts> counts;
  std::optional<std::int64_t> Report::* lateness_ns;  // It is null if the part has none.
};

constexpr DeferredPart<RetryReport, 7> kRetryPart{"retries",
                                                  &DeferredReport::retries,
                                                  {{{"failures", &RetryReport::failures},
                                                    {"sent_back", &RetryReport::sent_back},
                                                    {"redelivered", &RetryReport::redelivered},
                                                    {"succeeded", &RetryReport::succeeded},
                                                    {"waiting", &RetryReport::waiting},
                                                    {"dead_letters", &RetryReport::dead_letters},
                                                    {"lost", &RetryReport::lost}}},
                                                  nullptr};
constexpr DeferredPart<DelayReport, 3> kDelayPart{"delays",
                                                  &DeferredReport::delays,
                                                  {{{"waiting", &DelayReport::waiting},
                                                    {"stranded", &DelayReport::stranded},
                                                    {"early", &DelayReport::early}}},
                                                  &DelayReport::lateness_ns};
constexpr DeferredPart<TransactionReport, 5> kTransactionPart{
    "transactions",
    &DeferredReport::transactions,
    {{{"checks", &TransactionReport::checks},
      {"rolled_back", &TransactionReport::rolled_back},
      {"waiting", &TransactionReport::waiting},
      {"stranded", &TransactionReport::stranded},
      {"leaked", &TransactionReport::leaked}}},
    &TransactionReport::lateness_ns};
constexpr DeferredPart<PopReport, 6> kPopPart{"pops",
                                              &DeferredReport::pops,
                                              {{{"processed", &PopReport::processed},
                                                {"returned", &PopReport::returned},
                                                {"repeated", &PopReport::repeated},
                                                {"waiting", &PopReport::waiting},
                                                {"early", &PopReport::early},
                                                {"lost", &PopReport::lost}}},
                                              &PopReport::lateness_ns};

void for_each_deferred_part(const auto& visit) {
  visit(kRetryPart);
  visit(kDelayPart);
  visit(kTransactionPart);
  visit(kPopPart);
}

// Returns the sums over the cell's runs and the longest lateness, or nothing if no run has the
// part.
std::vector<std::string> deferred_row(const auto& part, const CellResult& cell) {
  std::vector<std::int64_t> sums;
  std::optional<std::int64_t> longest_ns;
  for (const RunResult& run : cell.runs) {
    const auto& report = run.deferred.*part.report;
    if (!report) continue;
    sums.resize(part.counts.size());
    for (std::size_t i = 0; i < sums.size(); ++i) sums[i] += (*report).*part.counts[i].second;
    if (part.lateness_ns != nullptr) longest_ns = std::max(longest_ns, (*report).*part.lateness_ns);
  }
  if (sums.empty()) return {};
  std::vector<std::string> row{text_of(cell.id)};
  for (const std::int64_t sum : sums) row.push_back(count_text(sum));
  if (part.lateness_ns != nullptr) row.push_back(longest_ns ? duration_text(*longest_ns) : "-");
  return row;
}

}  // namespace

void add_deferred(nlohmann::json& run_json, const RunResult& run) {
  if (run.all_sent) run_json["all_sent"] = true;
  for_each_deferred_part([&](const auto& part) {
    const auto& report = run.deferred.*part.report;
    if (!report) return;
    nlohmann::json& json = run_json["deferred"][part.name];
    for (const auto& [name, count] : part.counts) json[name] = (*report).*count;
    if constexpr (requires { report->awaited; }) {
      json["awaited"] = report->awaited.count;
      json["lateness_bound_ns"] = report->awaited.lateness_bound_ns;
    }
    if (part.lateness_ns == nullptr) return;
    if (const auto& lateness_ns = (*report).*part.lateness_ns) json["lateness_ns"] = *lateness_ns;
  });
  if (run.deferred.delays) run_json["deferred"]["delays"]["held_ns"] = run.deferred.delays->held_ns;
}

void read_deferred(const nlohmann::json& run_json, RunResult& run) {
  run.all_sent = run_json.value("all_sent", false);
  if (!run_json.contains("deferred")) return;
  const nlohmann::json& parts = run_json.at("deferred");
  for_each_deferred_part([&](const auto& part) {
    const std::string part_name = part.name;
    if (!parts.contains(part_name)) return;
    const nlohmann::json& json = parts.at(part_name);
    auto& report = (run.deferred.*part.report).emplace();
    for (const auto& [name, count] : part.counts) json.at(name).get_to(report.*count);
    if constexpr (requires { report.awaited; }) {
      report.awaited = {json.value("awaited", std::int64_t{0}),
                        json.value("lateness_bound_ns", std::int64_t{0})};
    }
    if (part.lateness_ns != nullptr && json.contains("lateness_ns"))
      report.*part.lateness_ns = json.at("lateness_ns").get<std::int64_t>();
  });
  if (run.deferred.delays)
    run.deferred.delays->held_ns = parts.at("delays").value("held_ns", std::int64_t{0});
}

std::string deferred_tables(const DrillResult& result) {
  std::string text;
  for_each_deferred_part([&](const auto& part) {
    Rows rows(1);
    rows.front().emplace_back(part.name);
    for (const auto& count : part.counts) rows.front().emplace_back(count.first);
    if (part.lateness_ns != nullptr) rows.front().emplace_back("lateness (max)");
    for (const CellResult& cell : result.cells) {
      if (auto row = deferred_row(part, cell); !row.empty()) rows.push_back(std::move(row));
    }
    const std::string alignment = "l" + std::string(rows.front().size() - 1, 'r');
    if (rows.size() > 1) text += (text.empty() ? "" : "\n") + table_of(rows, alignment);
  });
  return text;
}

}  // namespace drydock::reports
