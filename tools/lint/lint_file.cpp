#include "tools/lint/lint_file.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "engine/config/controller_conf.hpp"
#include "engine/config/unsimulated_keys.hpp"
#include "scenarios/src/drill/defect_table.hpp"
#include "scenarios/src/readers/store_paths.hpp"
#include "scenarios/src/spec/controller_file.hpp"
#include "tools/support/broker_conf.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {
namespace {

using Severity = ConfigurationNote::Severity;

// Replaces the plain warning of a key by its effect, if its value makes drills inconclusive.
void note_unsimulated(ConfigurationResult& parsed) {
  const Settings settings(parsed.settings, parsed.configuration.release());
  for (const UnsimulatedKey& key : unsimulated_keys()) {
    if (!settings.is_given(key.name) || !key.matters(settings)) continue;
    for (ConfigurationNote& note : parsed.notes) {
      if (note.line != settings.get(key.name).line || note.severity != Severity::warning) continue;
      note.severity = Severity::unsimulated;
      note.text = fmt::format("with this value {}, which Drydock does not simulate", key.effect);
    }
  }
}

// A setting that Drydock recommends against a known defect gets no warning, although no run uses
// it.
void accept_remedies(ConfigurationResult& parsed) {
  const Settings settings(parsed.settings, parsed.configuration.release());
  std::erase_if(parsed.notes, [&settings](const ConfigurationNote& note) {
    if (note.reader != ConfigurationNote::Reader::only_rocketmq) return false;
    const std::string remedy = fmt::format("Set {}={}.", note.key, settings.get(note.key).value);
    return std::ranges::any_of(scenarios::defect_table(),
                               [&remedy](const auto& row) { return row.text.ends_with(remedy); });
  });
}

// Adds the notes of a file, each after `prefix`. Plain warnings with the same text share one entry.
void collect_problems(const ConfigurationResult& parsed, const std::string& prefix,
                      LintProblems& problems) {
  const std::vector<ConfigurationNote>& notes = parsed.notes;
  if (parsed.settings.empty()) {
    problems.warnings.push_back(
        fmt::format("{}no line takes effect, so RocketMQ's defaults apply.", prefix));
  }
  const BrokerConfiguration& broker = parsed.configuration;
  if (broker.ha.role == BrokerRole::slave && broker.ha.master_address &&
      !has_rule(broker.release(), ReleaseRule::slave_uses_master_address)) {
    problems.warnings.push_back(
        fmt::format("{}with haMasterAddress, a slave never replicates in RocketMQ 5. Remove the "
                    "key; the name servers provide the address.",
                    prefix));
  }
  for (auto note = notes.begin(); note != notes.end(); ++note) {
    if (note->severity == Severity::replaced) continue;
    std::vector<std::string> places;
    if (note->severity == Severity::warning && note->remedy.empty()) {
      if (std::ranges::find(notes.begin(), note, note->text, &ConfigurationNote::text) != note)
        continue;
      for (const ConfigurationNote& other : notes) {
        if (other.text == note->text)
          places.push_back(fmt::format("{} (line {})", other.key, other.line));
      }
    }
    std::string line =
        fmt::format("{}{}", prefix,
                    places.size() > 1 ? fmt::format("{}: {}", fmt::join(places, ", "), note->text)
                                      : describe(*note));
    if (note->severity == Severity::refused) line += " in Drydock, but the line is valid";
    if (!line.ends_with('?')) line += '.';
    const bool error = note->severity >= Severity::ignored && note->severity != Severity::refused;
    (error ? problems.errors : problems.warnings).push_back(std::move(line));
  }
}

}  // namespace

ConfigurationResult check_broker_file(const scenarios::UserConfiguration& file,
                                      RocketMqRelease release, const std::string& prefix,
                                      LintProblems& problems) {
  ConfigurationResult parsed = parse_broker_configuration(file.text, defaults_of(release));
  for (const ConfigurationNote& note : parsed.notes) {
    if (note.line == 0)
      throw scenarios::InputError(printable(fmt::format("{}: {}", file.file, describe(note))));
  }
  note_unsimulated(parsed);
  accept_remedies(parsed);
  collect_problems(parsed, prefix, problems);
  if (readers::leaves_log_behind(file, release)) {
    problems.warnings.push_back(
        fmt::format("{}in {}, storePathRootDir does not move the CommitLog out of the home "
                    "directory. Set storePathCommitLog too.",
                    prefix, rocketmq_name(release)));
  }
  return parsed;
}

void check_controller_file(const scenarios::UserConfiguration& file, LintProblems& problems) {
  const ControllerConf conf = parse_controller_conf(file.text);
  for (const ConfigurationNote& note : conf.notes) {
    if (note.severity == Severity::replaced) continue;
    (note.severity >= Severity::ignored ? problems.errors : problems.warnings)
        .push_back(fmt::format("{}: {}.", file.file, describe(note)));
  }
  if (conf.configuration.enable_elect_unclean_master) {
    problems.warnings.push_back(scenarios::unclean_election_warning(file.file));
  }
}

}  // namespace drydock::cli
