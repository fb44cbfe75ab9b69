#include "tools/lint/lint_losses.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "reports/render/defect_notes.hpp"
#include "scenarios/src/bind/cluster.hpp"
#include "scenarios/src/experiment/jobs.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {

LintedLosses lint_losses(const scenarios::ClusterInput& input) {
  LintedLosses result;
  const auto add_section = [&result](const std::string& title, std::vector<std::string> lines) {
    for (std::string& line : lines) line = printable(std::move(line));
    if (!lines.empty()) result.sections += "\n" + reports::list(title, lines, terminal_width());
  };
  std::vector<std::string> losses;
  reports::DrillFacts facts;
  try {
    const scenarios::ClusterSpec cluster = spec_of(input);
    facts = assemble_main_job({}, cluster, scenarios::faults_selected("basic")).experiment.facts;
    for (const reports::StudiedFault& fault : possible_losses({}, cluster))
      losses.push_back(
          fmt::format("{}{}: {}.", fault.name, fault.seen_on_rocketmq ? "*" : "", fault.condition));
  } catch (const scenarios::InputError&) {
    add_section(
        "Possible losses and known defects",
        {"They were not checked, because these files cannot be simulated; drydock run says why."});
    return result;
  }
  std::vector<std::string> defects;
  for (const reports::KnownDefect& defect : facts.defects) {
    defects.push_back(rated_text(defect));
    std::erase(facts.risks, defect.text);
    if (defect.severity == reports::DefectSeverity::critical)
      result.warnings.push_back(defect.text);
  }
  if (facts.upgrade) defects.push_back(upgrade_in_words(facts));
  std::ranges::copy(facts.risks, std::back_inserter(losses));
  add_section("Possible losses, which drydock run tests (* was seen on real RocketMQ)", losses);
  add_section(
      fmt::format("Known defects of RocketMQ {} that apply, the worst first", facts.rocketmq),
      defects);
  return result;
}

}  // namespace drydock::cli
