// drydock lint-conf: prints the lines of each broker.conf, its guarantees, and all its problems.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdio>
#include <string>
#include <string_view>
#include <vector>

#include "engine/config/configuration.hpp"
#include "engine/config/configuration_keys.hpp"
#include "engine/config/controller_conf.hpp"
#include "engine/config/promise.hpp"
#include "engine/config/properties_file.hpp"
#include "engine/config/redaction.hpp"
#include "engine/config/release_keys.hpp"
#include "reports/render/layout.hpp"
#include "scenarios/src/drill/drill.hpp"
#include "scenarios/src/readers/read_input.hpp"
#include "scenarios/src/spec/controller_file.hpp"
#include "tools/lint/commands.hpp"
#include "tools/lint/lint_file.hpp"
#include "tools/lint/lint_losses.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {
namespace {

using Severity = ConfigurationNote::Severity;

constexpr std::size_t kCellMax = 36;  // Bytes; longer cells are cut.

void print_lint(const std::string& text) { std::fputs(text.c_str(), stdout); }

std::string cell(std::string_view text) {
  if (text.size() <= kCellMax) return printable(std::string(text));
  std::size_t end = kCellMax - 3;
  while ((static_cast<unsigned char>(text[end]) & 0xc0) == 0x80) --end;  // Whole characters.
  return printable(fmt::format("{}...", text.substr(0, end)));
}

const char* state_of_line(const PropertyLine& entry, const ConfigurationResult& parsed) {
  Severity worst = Severity::warning;
  bool replaced = false;
  for (const ConfigurationNote& note : parsed.notes) {
    if (note.line != entry.line) continue;
    worst = std::max(worst, note.severity);
    replaced = replaced || note.severity == Severity::replaced;
  }
  switch (worst) {
    case Severity::error:
    case Severity::no_start: return "ERROR";
    case Severity::ignored: return "MISREAD BY ROCKETMQ";
    case Severity::refused: return "not supported yet";
    case Severity::assumed:
    case Severity::unsimulated: return "not simulated";
    default: break;
  }
  const KeyState state = state_of(entry.key, parsed.configuration.release());
  if (state == KeyState::of_other_release) return "ignored by this release";
  if (state == KeyState::unknown) return "unknown key";
  if (worst == Severity::suspect ||
      std::ranges::count(parsed.settings, entry.line, &Setting::line) == 0) {
    return "not used";
  }
  if (replaced) return "simulation uses its own";
  return state == KeyState::accepted_without_effect ? "no effect in Drydock" : "honoured";
}

void print_lines(std::string_view text, const ConfigurationResult& parsed) {
  reports::Rows rows = {{"line", "key", "value", "default", "state"}};
  for (const PropertyLine& entry : read_properties(text)) {
    const std::string key = shown_key(entry.key, entry.value);
    const RocketMqRelease release = parsed.configuration.release();
    rows.push_back({std::to_string(entry.line), cell(key),
                    cell(shown_value(entry.key, entry.value)),
                    cell(find_key_in(key, release) == nullptr ? "" : default_of(key, release)),
                    state_of_line(entry, parsed)});
  }
  print_lint(reports::table_of(rows, "rllll"));
}

void print_section(const std::string& title, std::vector<std::string> lines) {
  if (lines.empty()) return;
  for (std::string& line : lines) line = printable(std::move(line));
  print_lint(fmt::format("\n{}", reports::list(title, lines, terminal_width())));
}

void print_guarantees(const ConfigurationResult& parsed) {
  const RocketMqRelease release = parsed.configuration.release();
  std::vector<std::string> lines;
  for (const Promise& promise : promises_of(Settings(parsed.settings, release)))
    lines.push_back(describe(promise));
  print_section(fmt::format("Guarantees of {} with this file", rocketmq_name(release)),
                std::move(lines));
}

std::string counted(std::size_t count, std::string_view noun) {
  return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
}

// A controller's file has other keys than a broker's, and guarantees nothing by itself.
void print_controller(const std::string& name, const std::string& text) {
  const ControllerConf conf = parse_controller_conf(text);
  print_lint(fmt::format("== {} (a controller's file)\n\n", printable(name)));
  reports::Rows rows = {{"line", "key", "value", "state"}};
  for (const PropertyLine& entry : read_properties(text)) {
    const bool used = std::ranges::count(conf.settings, entry.line, &Setting::line) > 0;
    // No key that a controller uses is a secret.
    rows.push_back({std::to_string(entry.line),
                    cell(used ? entry.key : shown_key(entry.key, entry.value)),
                    cell(used ? entry.value : shown_value(entry.key, entry.value)),
                    used ? "honoured" : "not used"});
  }
  print_lint(reports::table_of(rows, "rlll") + "\n");
}

}  // namespace

int lint_conf(const LintConfOptions& options) {
  scenarios::ClusterInput input;
  RocketMqRelease release = release_of(options.rocketmq);
  if (options.rocketmq)
    input.values[scenarios::kReleaseName] = {std::string(version_of(release)), "--rocketmq"};
  readers::read_conf_arguments(options.files, input);
  if (input.conf.empty())
    throw scenarios::InputError("the files have no broker settings; add a broker's file");
  if (input.values.contains(scenarios::kReleaseName))
    release = release_for(input.values.at(scenarios::kReleaseName).text).value_or(release);
  LintProblems problems{.warnings = input.warnings};
  const bool several = input.conf.size() > 1;
  scenarios::UserConfigurations files;
  std::vector<ConfigurationResult> parsed;
  for (const scenarios::UserConfiguration& file : input.conf) {
    if (scenarios::is_controller_file(file)) continue;
    files.push_back(file);
    parsed.push_back(check_broker_file(file, release, several ? file.file + ": " : "", problems));
  }
  if (!input.notices.empty())
    print_lint(printable(fmt::format("{}", fmt::join(input.notices, " "))) + "\n\n");
  for (const scenarios::UserConfiguration& file : input.conf) {
    if (!scenarios::is_controller_file(file)) continue;
    print_controller(file.file, file.text);
    check_controller_file(file, problems);
  }
  for (std::size_t i = 0; i < files.size(); ++i) {
    if (several)
      print_lint(fmt::format("{}== {}\n\n", i > 0 ? "\n" : "", printable(files[i].file)));
    print_lines(files[i].text, parsed[i]);
    print_guarantees(parsed[i]);
  }
  std::vector<std::string> unchecked;
  for (const scenarios::MissingFact& fact : input.missing) unchecked.push_back(fact.text + ".");
  if (nearest_modelled(release) != release) unchecked.push_back(approximation_text(release));
  const LintedLosses losses = lint_losses(input);
  print_lint(losses.sections);
  problems.warnings.insert(problems.warnings.begin(), losses.warnings.begin(),
                           losses.warnings.end());
  print_section("Not checked", unchecked);
  check_broker_groups(files, release, problems);
  std::ranges::copy(problems.shared_ids, std::back_inserter(problems.errors));
  print_section("Warnings", problems.warnings);
  print_section("ERRORS", problems.errors);

  const std::string warnings = counted(problems.warnings.size(), "warning");
  if (problems.errors.empty())
    print_lint(fmt::format("\nThe configuration is valid, with {}.\n", warnings));
  std::fflush(stdout);  // The verdict on standard error has to come last.
  if (!problems.errors.empty()) {
    throw scenarios::InputError(fmt::format("the configuration has {} and {}",
                                            counted(problems.errors.size(), "error"), warnings));
  }
  if (options.strict && !problems.warnings.empty()) {
    throw scenarios::InputError(fmt::format("--strict: the configuration has {}", warnings));
  }
  return 0;
}

}  // namespace drydock::cli
