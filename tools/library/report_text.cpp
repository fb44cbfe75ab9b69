// The reports of search.hpp, as text and as a page.
#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <span>
#include <sstream>

#include "reports/html/page_data.hpp"
#include "reports/render/plain_text.hpp"
#include "tools/library/recorder.hpp"

namespace drydock {
namespace library {
namespace {

constexpr std::size_t kPrintedLinesMax = 15;
constexpr std::size_t kPageLinesMax = 5'000;

std::span<const SimLogLine> last_lines(const std::vector<SimLogLine>& log, std::size_t most) {
  return std::span(log).last(std::min(most, log.size()));
}

template <class Value>
std::string printed(const Value& value) {
  return (std::ostringstream() << value).str();
}

void print_counts(std::ostream& out, const char* title,
                  const std::map<std::string, std::int64_t>& counts) {
  for (const auto& [name, count] : counts)
    out << fmt::format("{}{} {}", std::exchange(title, ", "), name, count);
  if (!counts.empty()) out << "\n";
}

}  // namespace
}  // namespace library

SimVerdict RunReport::verdict() const { return record_->verdict; }
bool RunReport::abandoned() const { return record_->abandoned; }
const std::string& RunReport::message() const { return record_->message; }
const FaultPlan& RunReport::plan() const { return record_->plan; }
std::size_t RunReport::fault_count() const { return record_->faults.faults.size(); }
const std::string& RunReport::fingerprint() const { return record_->fingerprint; }
const std::vector<SimLogLine>& RunReport::log() const { return record_->log; }

std::string RunReport::html() const {
  nlohmann::json lines = nlohmann::json::array();
  for (const SimLogLine& line : library::last_lines(log(), library::kPageLinesMax))
    lines.push_back({line.at.count_ns(), line.source, line.text});
  return reports::page_with(
      {{"page", "own-run"},
       {"word", library::printed(record_->failed() ? SimVerdict::fail : verdict())},
       {"message", message()},
       {"plan", library::printed(plan())},
       {"faults", reports::faults_for_page(record_->fault_facts)},
       {"timeline", nlohmann::json::parse(reports::timeline_to_json(record_->timeline))},
       {"log", lines},
       {"omitted", log().size() - lines.size()}});
}

std::ostream& operator<<(std::ostream& out, SimVerdict verdict) {
  constexpr std::array kWords = {"PASS", "FAIL", "INCONCLUSIVE", "NOT DETERMINISTIC"};
  return out << kWords.at(static_cast<std::size_t>(verdict));
}

std::ostream& operator<<(std::ostream& out, const FaultPlan& plan) {
  std::string delimiter;
  while (plan.faults.contains(")" + delimiter + "\"")) delimiter += "x";
  return out << fmt::format("drydock::FaultPlan{{{0}{1}, R\"{2}({3}){2}\"}}", plan.seed,
                            plan.seed > INT64_MAX ? "U" : "", delimiter, plan.faults);
}

std::ostream& operator<<(std::ostream& out, const SimLogLine& line) {
  return out << fmt::format("{:>12}  {}: {}", library::seconds_text(line.at), line.source,
                            reports::plain_text(line.text));
}

std::ostream& operator<<(std::ostream& out, const RunReport& report) {
  if (!report.passed()) {
    out << "To repeat the run, pass this plan to replay():\n" << report.plan() << "\n";
    const auto lines = library::last_lines(report.log(), library::kPrintedLinesMax);
    out << (lines.size() < report.log().size() ? "The end of its log:\n" : "Its log:\n");
    for (const SimLogLine& line : lines) out << line << "\n";
  }
  return out << report.verdict() << ": " << reports::plain_lines(report.message()) << std::endl;
}

std::ostream& operator<<(std::ostream& out, const SearchReport& report) {
  const std::string runs = fmt::format("{} run{}", report.runs, report.runs == 1 ? "" : "s");
  if (report.failure) {
    const char* const outcome = report.failure->abandoned() ? "could not be simulated" : "failed";
    return out << fmt::format("Seed {} {}, after {}.\n", report.seed, outcome, runs)
               << *report.failure;
  }
  library::print_counts(out, "Faults injected: ", report.faults);
  library::print_counts(out, "Faults at crash points: ", report.crash_points);
  return out << report.verdict << ": " << reports::plain_text(report.message) << " (" << runs
             << ")\n";
}

}  // namespace drydock
