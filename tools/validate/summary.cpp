#include "tools/validate/summary.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "reports/record/numbers.hpp"
#include "reports/record/shell_word.hpp"
#include "reports/render/layout.hpp"

namespace drydock::validate {
namespace {

constexpr std::size_t kLabelColumns = 12;
constexpr const char* kVerdictWords[] = {"pass", "NOT TESTED", "FAIL"};

std::string target_text(const Summary& summary) {
  const Comparison& nearest = summary.targets.front();
  std::string text =
      nearest.differences.empty()
          ? fmt::format("The device matches the simulated target {}.", nearest.target)
          : fmt::format("No simulated target matches. The nearest is {}, which differs in: {}.",
                        nearest.target, fmt::join(nearest.differences, "; "));
  return text + " Set `quiesce` in its fencing settings.";
}

std::string latency_text(const std::vector<Latency>& latencies) {
  std::vector<std::string> parts;
  for (const auto& [command, key, samples] : latencies) {
    const std::string median = reports::duration_text(reports::quantile(samples, 50));
    const std::string longest = reports::duration_text(reports::quantile(samples, 100));
    parts.push_back(samples.empty() ? command + " failed"
                                    : fmt::format("{} {} ({})", command, median, longest));
  }
  return fmt::format("Median (maximum): {}.", fmt::join(parts, ", "));
}

std::string conclusion(const Findings& findings) {
  const std::string result = result_phrase(findings);
  switch (findings.worst()) {
    case Verdict::pass:
      return "PASS: " + result + ". Fencing can rely on this device" +
             (findings.persists ? "." : " until it restarts or loses power.");
    case Verdict::not_tested: return "INCONCLUSIVE: " + result + ".";
    case Verdict::fail: break;
  }
  return "FAIL: " + result + ". Do not use this device for fencing.";
}

}  // namespace

std::string result_phrase(const Findings& findings) {
  const auto count = [&findings](Verdict verdict) {
    return std::ranges::count(findings.required, verdict, &Finding::verdict);
  };
  const std::size_t all = findings.required.size();
  switch (findings.worst()) {
    case Verdict::pass: return fmt::format("all {} properties hold", all);
    case Verdict::not_tested:
      return fmt::format("{} of {} properties hold, and {} could not be tested",
                         count(Verdict::pass), all, count(Verdict::not_tested));
    case Verdict::fail: break;
  }
  return fmt::format("the device violates {} of {} properties", count(Verdict::fail), all);
}

std::string summary_line(const std::string& label, const std::string& text, std::size_t width) {
  return reports::paragraph(label, text, kLabelColumns, width);
}

std::string summary_text(const Summary& summary, std::size_t width) {
  std::string text = "\n";
  for (const Finding& finding : summary.findings.required) {
    text += summary_line(kVerdictWords[static_cast<std::size_t>(finding.verdict)],
                         finding.property + ". " + finding.evidence, width);
  }
  text += "\n";
  for (const std::string& note : summary.findings.notes) text += summary_line("Note", note, width);
  text += summary_line("Latency", latency_text(summary.latencies), width);
  text += summary_line("Target", target_text(summary), width);
  if (summary.profile_file) {
    const std::string file = reports::shell_word(*summary.profile_file);
    text +=
        summary_line("Profile", "Wrote " + file + ", for the `profile` of a shared disk.", width);
  }
  return text + "\n" + conclusion(summary.findings) + "\n";
}

}  // namespace drydock::validate
