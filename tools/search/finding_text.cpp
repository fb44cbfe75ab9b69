// Renders finding.txt.
#include <fmt/format.h>

#include <cstdlib>
#include <set>

#include "reports/record/numbers.hpp"
#include "tools/search/findings.hpp"
#include "tools/sweep/line_shape.hpp"

namespace drydock::cli {
namespace {

constexpr std::size_t kExcerptLinesMax = 80;
constexpr std::size_t kExcerptColumnsMax = 300;
// These lines are statistics, or tell of clients that come and go.
constexpr std::array kRoutineLines = {"] Stats ",        "NETTY ",       "[WATERMARK]",
                                      "auto-read is ",   "PERF_COUNTER", "[STORETPS]",
                                      "[PAGECACHERT]",   "load exist ",  "Failed to write response",
                                      "No new message.", "The miss op ", "checkCold",
                                      "findPutMessage",  "INFO load /",  "INFO load consume"};
constexpr std::size_t kProcessesPerShapeMax = 4;

struct ParsedLogLine {
  explicit ParsedLogLine(const std::string& line) {
    char* end = nullptr;
    time_ns = static_cast<std::int64_t>(std::strtod(line.c_str(), &end) * 1e9);
    const std::string_view rest = std::string_view(end).substr(1);
    process = rest.substr(0, rest.find(' '));
    message = rest.substr(process.size() + 1);
  }

  std::int64_t time_ns = 0;
  std::string_view process;
  std::string_view message;
};

std::multimap<std::int64_t, std::string> timeline_in(const reports::RunResult& run,
                                                     const LogLines& log) {
  std::multimap<std::int64_t, std::string> events;
  for (const std::string& line : log) {
    constexpr std::string_view kOwn = "drydock: ";
    const ParsedLogLine parsed(line);
    if (parsed.message.starts_with(kOwn) && !parsed.message.contains("has ended"))
      events.emplace(parsed.time_ns,
                     fmt::format("{}: {}", parsed.process, parsed.message.substr(kOwn.size())));
  }
  for (const reports::FaultFact& fault : run.faults) {
    if (fault.began_ns < 0) continue;
    const std::string name = fault.what() + " on " + fault.target;
    events.emplace(fault.began_ns, "FAULT " + name);
    if (fault.ended_ns > fault.began_ns) events.emplace(fault.ended_ns, "end of " + name);
  }
  for (const reports::ReplicaFacts& replica : run.replicas) {
    for (const reports::MasterBegin& begin : replica.master_begins)
      events.emplace(begin.at_ns, fmt::format("{} is the master, and its log ends at {}",
                                              replica.broker, begin.end_of_log));
  }
  for (const reports::Trouble& trouble : run.health.troubles)
    events.emplace(trouble.first_ns,
                   fmt::format("{}: {} {}", trouble.broker,
                               reports::kTroubleNames.at(static_cast<std::size_t>(trouble.kind)),
                               trouble.detail));
  for (const reports::FailedSends& sends : run.health.failed_sends)
    events.emplace(
        sends.first_ns,
        fmt::format("{} {} (the last at {:.3f}) {}", reports::counted(sends.count, "send"),
                    sends.what, static_cast<double>(sends.last_ns) / 1e9, sends.remark));
  if (!run.loss.lost.empty()) {
    const auto [first, last] =
        std::ranges::minmax_element(run.loss.lost, {}, &reports::LostMessage::acked_ns);
    for (const auto& [which, message] : {std::pair("first", first), std::pair("last", last)})
      events.emplace(message->acked_ns,
                     fmt::format("the {} lost message is acknowledged, at offset {}", which,
                                 message->physical_offset));
  }
  events.emplace(run.virtual_ns, "the messages have been read back");
  return events;
}

// Selects the kinds of line that first appear after a fault, once for each process.
std::set<std::size_t> unusual_lines(const reports::RunResult& run, const LogLines& log) {
  std::int64_t from_ns = INT64_MAX;
  for (const reports::FaultFact& fault : run.faults) {
    if (fault.began_ns >= 0) from_ns = std::min(from_ns, fault.began_ns);
  }
  if (from_ns == INT64_MAX) from_ns = 0;
  std::set<std::string> usual;
  std::map<std::string, std::set<std::string_view>> shown;
  std::set<std::pair<std::size_t, std::size_t>> ranked;
  for (std::size_t i = 0; i < log.size(); ++i) {
    const ParsedLogLine line(log[i]);
    const std::string shape = line_shape(line.message);
    const bool info = line.message.starts_with("INFO ");
    if (line.time_ns < from_ns && !line.message.starts_with("ERROR ")) usual.insert(shape);
    // Drydock's own lines, and those of its Java client, begin with a word in lower case.
    const bool own =
        line.message.find_first_not_of("abcdefghijklmnopqrstuvwxyz-:") == line.message.find(' ');
    if (own || usual.contains(shape)) continue;
    if (std::ranges::any_of(kRoutineLines,
                            [&line](const char* part) { return line.message.contains(part); }))
      continue;
    std::set<std::string_view>& processes = shown[shape];
    if (processes.size() < kProcessesPerShapeMax && processes.insert(line.process).second)
      ranked.emplace(processes.size() + (info ? 2 : 0), i);
  }
  std::set<std::size_t> lines;
  for (const auto& [rank, index] : ranked) {
    if (lines.size() < kExcerptLinesMax) lines.insert(index);
  }
  return lines;
}

}  // namespace

std::vector<std::string> finding_text(const scenarios::Experiment& experiment,
                                      const reports::RunResult& run, const LogLines& log,
                                      const std::vector<JarFinding>& findings) {
  std::vector<std::string> text = {
      "Drydock finding: " + (findings.empty() ? run.signature : findings.front().signature()),
      fmt::format("Drill {}, seed {}", experiment.drill.id, run.seed), experiment.drill.title, ""};
  text.append_range(reproduction_text(experiment, run, findings));
  text.insert(text.end(), {"", "Actual result"});
  std::set<std::size_t> marked;
  for (const JarFinding& finding : findings) {
    text.push_back(fmt::format("Symptom {}: {}", finding.symptom, finding.text));
    if (!finding.comparison.empty()) text.push_back("  " + finding.comparison);
    if (finding.defect != nullptr) {
      text.push_back(fmt::format("  It matches known/{}, in {}. {}", finding.defect->id,
                                 finding.defect->source, finding.defect->text));
    } else if (finding.origin != Origin::build) {
      text.emplace_back("  It matches no known defect.");
    }
    marked.insert(finding.lines.begin(), finding.lines.end());
  }
  text.push_back("Verdict: " + run.note);
  for (const std::string& check : run.findings) {
    if (!run.note.starts_with(check)) text.push_back("Also: " + check);
  }
  text.insert(text.end(), {"", "Timeline, in virtual seconds"});
  for (const auto& [time_ns, event] : timeline_in(run, log))
    text.push_back(fmt::format("{:9.3f}  {}", static_cast<double>(time_ns) / 1e9,
                               event.substr(0, kExcerptColumnsMax)));
  text.insert(text.end(), {"",
                           "Unusual lines of RocketMQ's log (> marks the sign of a known defect; "
                           "drydock replay --out DIR keeps the whole log)"});
  std::set<std::size_t> lines = unusual_lines(run, log);
  lines.insert(marked.begin(), marked.end());
  for (const std::size_t i : lines) {
    text.push_back((marked.contains(i) ? ">" : " ") + log[i].substr(0, kExcerptColumnsMax));
    std::ranges::replace(text.back(), '\t', ' ');
  }
  return text;
}

}  // namespace drydock::cli
