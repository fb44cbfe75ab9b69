#include "tools/worlds/own_programs.hpp"

#include <fmt/format.h>

#include <cstdlib>
#include <set>

#include "reports/record/shell_word.hpp"
#include "scenarios/src/commands/commands.hpp"
#include "tools/support/terminal.hpp"
#include "tools/worlds/jdk_search.hpp"
#include "tools/worlds/search_path.hpp"

namespace drydock::cli {
namespace {

bool programs_are_allowed = false;

std::string program_line(const scenarios::CommandSpec& spec) {
  std::string text = spec.name + ":";
  for (const auto& [name, value] : spec.environment)
    text += fmt::format(" {}={}", reports::shell_word(name), reports::shell_word(value));
  for (const std::string& word : spec.run) text += " " + reports::shell_word(word);
  if (!spec.ready_command.empty()) text += "; to see whether it is ready:";
  for (const std::string& word : spec.ready_command) text += " " + reports::shell_word(word);
  return printable(text);
}

std::optional<std::string> variable_named(const std::string& name) {
  const char* const value = std::getenv(name.c_str());
  return value == nullptr ? std::nullopt : std::optional<std::string>(value);
}

}  // namespace

void allow_programs() { programs_are_allowed = true; }

bool allows_programs() { return programs_are_allowed; }

std::string programs_flag(const scenarios::Drill& drill) {
  return drill.has_programs() ? fmt::format(" {}", kAllowPrograms) : "";
}

void refuse_programs(const scenarios::Drill& drill, std::string_view command) {
  if (!drill.has_programs()) return;
  throw scenarios::InputError(printable(fmt::format(
      "{}: {} does not support programs; use run, explain, explore, shrink or replay in a "
      "simulated world on this machine",
      drill.source.at("/programs"), command)));
}

void require_permission(const scenarios::Experiment& experiment) {
  if (!experiment.drill.has_programs() || programs_are_allowed) return;
  std::set<std::string> commands;
  for (const scenarios::Cell& cell : experiment.cells) {
    for (const scenarios::CommandSpec& spec : drill_of(experiment, cell).application.programs)
      commands.insert(program_line(spec));
  }
  throw scenarios::InputError(fmt::format(
      "{} would run these commands, with the files in {}:\n  {}\nThe simulator is no sandbox. If "
      "you trust them, add {}",
      printable(experiment.drill.source.file), path_word(experiment.drill.application.directory),
      fmt::join(commands, "\n  "), kAllowPrograms));
}

void install_programs(const RealOptions& options, const std::string& logs,
                      scenarios::Experiment& experiment) {
  if (!experiment.drill.has_programs()) return;
  if (!experiment.world().virtual_time)
    refuse_programs(experiment.drill, fmt::format("--world {}", experiment.world().name));
  require_permission(experiment);
  const scenarios::CommandMeans means{
      .jdk = [] { return find_jdk(0); },
      .rocketmq = [&options](const scenarios::Drill& drill) { return install_of(drill, options); },
      .variable = variable_named,
      .cache = std::filesystem::absolute(cache_directory() / "programs")};
  use_commands(experiment, means, logs);
  experiment.facts.replay += programs_flag(experiment.drill);
  std::string note =
      "Your programs run one thread at a time, and computation takes no virtual time. So most data "
      "races stay hidden.";
  const scenarios::ApplicationSpec& application = experiment.drill.application;
  if (application.has(scenarios::CommandRole::verifier) &&
      std::ranges::none_of(application.programs, &scenarios::CommandSpec::after_power_loss)) {
    note += " A verifier also sees data that is not on disk yet, unless it has after_power_loss.";
  } else if (application.has(scenarios::CommandRole::verifier)) {
    note +=
        " The final power loss comes when the application is idle, so it shows a missing sync less "
        "surely than the fault host.power-loss.";
  }
  const auto finds_losses = [&application](const reports::FactCheck& check) {
    return check.kind == reports::CheckKind::every &&
           (application.sources_of(check.fact).front()->role != scenarios::CommandRole::verifier ||
            application.sources_of(check.in).front()->role == scenarios::CommandRole::verifier);
  };
  if (!application.checks.empty() && std::ranges::none_of(application.checks, finds_losses))
    note += " No check says that every accepted key must arrive, so a lost key fails nothing.";
  if (application.checks.empty() && experiment.drill.measures_programs())
    note +=
        " Without checks, only messages that got SEND_OK count. A failed or one-way send can "
        "vanish unnoticed.";
  experiment.facts.notes.put_first(reports::NoteKind::notice, note);
  // RocketMQ counts those names among its system topics, and refuses to change them.
  for (const scenarios::TopicSpec& topic : experiment.drill.topics) {
    const auto has_its_name = [&topic](const BrokerConfiguration& broker) {
      return topic.name == broker.broker_name || topic.name == broker.broker_cluster_name;
    };
    if (std::ranges::none_of(experiment.cells.front().brokers, has_its_name)) continue;
    experiment.facts.notes.add(
        reports::NoteKind::difference,
        fmt::format("The topic {} has the name of a broker or its cluster, so it keeps the queues "
                    "of RocketMQ's own topic with that name. Rename one of them.",
                    topic.name));
  }
}

}  // namespace drydock::cli
