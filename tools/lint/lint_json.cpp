#include "tools/lint/lint_json.hpp"

#include "tools/support/output_file.hpp"

namespace drydock::cli {

void print_lint_json(const LintFindings& findings, bool strict,
                     const nlohmann::ordered_json& details) {
  using Json = nlohmann::ordered_json;
  Json warnings = Json::array();
  for (const readers::ManifestWarning& warning : findings.warnings)
    warnings.push_back(
        {{"text", warning.problem}, {"fix", warning.remedy}, {"drill", warning.drill}});
  Json errors = Json::array();
  for (const std::string& text : findings.errors) errors.push_back({{"text", text}});
  const LintedLosses& losses = findings.losses;
  Json possible = Json::array();
  for (const reports::StudiedFault& fault : losses.faults)
    possible.push_back({{"text", fault.condition},
                        {"fault", fault.name},
                        {"seen_on_rocketmq", fault.seen_on_rocketmq}});
  for (const std::string& text : losses.risks)
    possible.push_back({{"text", text}, {"fault", ""}, {"seen_on_rocketmq", false}});
  Json defects = Json::array();
  for (const reports::KnownDefect& defect : losses.defects)
    defects.push_back({{"id", defect.id},
                       {"severity", name_of(defect.severity)},
                       {"text", defect.text},
                       {"seen_on", defect.run_on}});
  // An empty list would claim that no loss is possible.
  Json all = {{"format", "drydock-lint-1"},
              {"accepted", errors.empty() && (!strict || warnings.empty())},
              {"errors", errors},
              {"warnings", warnings},
              {"unchecked", findings.unchecked},
              {"possible_losses", losses.checked ? possible : Json()},
              {"known_defects", losses.checked ? defects : Json()}};
  all.update(details);
  print(all.dump(2, ' ', true, Json::error_handler_t::replace) + "\n");
}

}  // namespace drydock::cli
