#include "tools/cli/configuration_argument.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <nlohmann/json.hpp>

#include "engine/types/json_input.hpp"
#include "scenarios/src/experiment/upgrade_job.hpp"
#include "scenarios/src/readers/conf_directory.hpp"
#include "scenarios/src/readers/file_kind.hpp"
#include "scenarios/src/readers/input_file.hpp"
#include "tools/cli/option_values.hpp"
#include "tools/support/drill_list.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {
namespace {

// CLI11 allows only one list of arguments without a limit.
constexpr int kArgumentsMax = 100'000;

enum class ArgumentKind : std::uint8_t { scenario, conf, cluster };

// A drill can mention anything in its texts, so only the outermost keys count.
ArgumentKind kind_of_json(std::string text) {
  if (!scan_json(text).excess.empty()) return ArgumentKind::scenario;
  const nlohmann::json json = nlohmann::json::parse(text, nullptr, false, true);
  if (json.contains("apiVersion") || json.contains("services")) return ArgumentKind::conf;
  return json.contains("format") && json["format"].dump().starts_with("\"drydock-cluster-")
             ? ArgumentKind::cluster
             : ArgumentKind::scenario;
}

ArgumentKind kind_of_file(const std::string& path) {
  const scenarios::Source file{path, readers::read_file(path)};
  const std::string text = utf8_text(file.text);
  const std::size_t first = text.find_first_not_of(" \t\r\n");
  if (path.ends_with(".json") || first == std::string::npos || text[first] == '{' ||
      text[first] == '/')
    return kind_of_json(text);
  return readers::file_kind(file) == readers::FileKind::unknown ? ArgumentKind::scenario
                                                                : ArgumentKind::conf;
}

// A directory is a configuration only if it cannot mean drills.
ArgumentKind kind_of_directory(const std::string& path) {
  if (path == scenarios::kQuarterly || path == scenarios::kCompareHa ||
      path == scenarios::kUpgradeJob)
    return ArgumentKind::scenario;
  try {
    drills_in(path);
    return ArgumentKind::scenario;
  } catch (const scenarios::InputError&) {
    readers::read_deployment_directory(path);
    return ArgumentKind::conf;
  }
}

// A pipe could not be read again. What cannot be read is refused later, as a scenario.
ArgumentKind kind_of_argument(const std::string& path) {
  std::error_code unknown;
  try {
    if (std::filesystem::is_directory(path, unknown)) return kind_of_directory(path);
    if (std::filesystem::is_regular_file(path, unknown)) return kind_of_file(path);
  } catch (const scenarios::InputError&) {
    return ArgumentKind::scenario;
  }
  return ArgumentKind::scenario;
}

}  // namespace

void accept_configuration(CLI::App& command, CLI::Option& scenario,
                          scenarios::ClusterOptions& options) {
  const auto is_scenario = [](bool wanted) {
    return [wanted](const std::string& path) -> std::string {
      return (kind_of_argument(path) == ArgumentKind::scenario) == wanted ? "" : "is another kind";
    };
  };
  const auto take = [&options](const std::vector<std::string>& paths) {
    for (const std::string& path : paths) {
      if (kind_of_argument(path) == ArgumentKind::conf) {
        // Without a directory, --conf would read a=b.conf as the file of the broker a.
        options.conf.push_back(path.contains('=') && !path.starts_with('/') ? "./" + path : path);
      } else if (std::exchange(options.cluster, path)) {
        throw CLI::ValidationError(path, "is a second cluster file, and only one can be given");
      }
    }
  };
  command.validate_positionals();
  scenario.check(is_scenario(true))
      ->type_name("SCENARIO")
      ->description(scenario.get_description() +
                    ". Your cluster's files are recognised here too, and read as with --conf");
  command.add_option_function<std::vector<std::string>>(kConfigurationArgument, take)
      ->expected(1, kArgumentsMax)
      ->check(is_scenario(false))
      ->group(kHiddenOptions);
}

void warn_of_unread_directory(const std::string& argument) {
  try {
    if (!readers::is_directory(argument)) return;
    readers::read_deployment_directory(argument);
  } catch (const scenarios::InputError&) {
    return;
  }
  fmt::print(stderr,
             "drydock: WARNING: {0} names drills, so the cluster's files in that directory are not "
             "read; to test those, write --conf {0}\n",
             path_word(argument));
}

}  // namespace drydock::cli
