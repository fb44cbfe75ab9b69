#include "scenarios/src/commands/commands.hpp"

#include <fmt/format.h>

#include "scenarios/src/commands/command_run.hpp"
#include "scenarios/src/commands/jar_archive.hpp"
#include "scenarios/src/traced/archive_cache.hpp"

namespace drydock::scenarios {
namespace {

using CommandLines = std::map<std::string, CommandLine>;  // By `key_of_line`.

std::string key_of_line(const CommandSpec& spec, bool is_readiness) {
  return spec.name + (is_readiness ? "/ready" : "");
}

class Commands final : public DrillNodes {
 public:
  Commands(const Cell& cell, std::uint64_t seed, CommandLines lines, const Secrets& secrets,
           const std::string& cache)
      : DrillNodes(cell.id, seed, ".programs"), lines_(std::move(lines)), shared_{*this, secrets} {
    for (auto& [name, line] : lines_) {
      shared_.used.files.insert(line.files.begin(), line.files.end());
      if (line.jar.empty() || !line.jdk || line.jdk->major < kFirstJdkWithJarArchives) continue;
      const Jdk& jdk = *line.jdk;
      const std::string& real = line.files.at(line.jar);
      const auto make = [&] { return make_jar_archive(jdk, line.jar, real); };
      if (!archives_.contains(line.jar)) {
        archives_.try_emplace(line.jar, cache, digest_of_programs(jdk, {{line.jar, real}}),
                              line.jar.substr(line.jar.rfind('/') + 1), make);
      }
      if (const std::string path = archives_.at(line.jar).path(); !path.empty())
        add_class_archive(jdk, path, line.options);
    }
  }

  Task<void> run(sim::SimProcess& process, const ProgramSpec& spec, Observer& observer) override {
    const CommandProgram& command = *spec.command;
    command.watcher.began(observer);
    return run_command_node(shared_, process, command,
                            lines_.at(key_of_line(command.spec, command.is_readiness)));
  }

  void amend(reports::RunResult& run) override {
    for (sim::traced::Program* const program : shared_.running) program->check_progress();
    check();
    std::map<std::string, std::string> platform = platform_of(shared_.used, false);
    for (const auto& [name, line] : lines_) {
      if (line.jdk) platform["JDK of the programs"] = line.jdk->version;
    }
    // RocketMQ's JVMs have files of the same names, and they see another processor.
    for (const auto& [part, value] : platform) {
      if (run.platform.try_emplace(part, value).first->second != value)
        run.platform[part + " of the programs"] = value;
    }
  }

  std::string first_different_call(OtherServers& other) override {
    return shared_.secrets.hidden(DrillNodes::first_different_call(other));
  }

 private:
  CommandLines lines_;
  std::map<std::string, CachedArchive> archives_;  // By the name of their jar.
  CommandsOfRun shared_;
};

}  // namespace

void use_commands(Experiment& experiment, const CommandMeans& means, std::string logs) {
  std::map<reports::CellId, CommandLines> lines;
  Secrets secrets;
  for (Cell& cell : experiment.cells) {
    const Drill& drill = drill_of(experiment, cell);
    cell.real_inputs.push_back(logs);
    for (const CommandSpec& spec : drill.application.programs) {
      const auto& written = experiment.drill.application.secrets;
      lines[cell.id][key_of_line(spec, false)] = find_command(drill, spec, written, means);
      if (!spec.ready_command.empty())
        lines[cell.id][key_of_line(spec, true)] = find_readiness(drill, spec, written, means);
    }
    for (const auto& [key, line] : lines[cell.id]) {
      for (const auto& [name, value] : line.variables) secrets.add(value);
      cell.real_inputs.push_back(line.options.executable);
      for (const auto& [shown, real] : line.options.renamed) cell.real_inputs.push_back(real);
    }
  }
  experiment.programs = [lines = std::move(lines), secrets, cache = means.cache,
                         logs = std::move(logs), logs_calls = wants_call_logs()](
                            const Experiment&, const Cell& cell, std::uint64_t seed, bool repeat) {
    auto commands = std::make_shared<Commands>(cell, seed, lines.at(cell.id), secrets, cache);
    if (!logs.empty() && !repeat) commands->log_to(logs, kCommandLogHeading);
    if (logs_calls && !repeat) commands->log_calls(0);
    return commands;
  };
}

}  // namespace drydock::scenarios
