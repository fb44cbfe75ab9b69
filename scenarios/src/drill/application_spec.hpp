// The user's own programs in a drill, as data. docs/reference/programs.md describes the keys.
#pragma once

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "reports/record/application.hpp"

namespace drydock::scenarios {

enum class CommandRole : std::uint8_t {
  server,    // It runs from before the load until the end.
  setup,     // It runs once, before the load.
  client,    // It is the load.
  verifier,  // It runs after the load.
  step,      // The fault operator.run starts it.
};

struct CommandSpec {
  std::string name;
  std::string host = {};
  CommandRole role = CommandRole::server;
  std::vector<std::string> run = {};
  std::map<std::string, std::string> environment = {};
  std::vector<std::string> files = {};
  std::vector<std::string> after = {};  // Its first start waits until these are ready.
  std::uint16_t ready_port = 0;
  std::string ready_line = {};                    // A pattern.
  std::map<std::string, std::string> facts = {};  // The pattern of each.
  bool restarts = false;
  bool after_power_loss = false;
  std::vector<std::string> ready_command = {};
  std::map<std::string, std::string> role_lines = {};  // The pattern of each role.
  int stop_signal = 0;                                 // With 0, it is SIGTERM.
  bool signals_all = false;                            // That signal goes to every process.
  bool moves = false;                                  // It is in Drill::moving_programs.

  bool precedes_load() const { return role == CommandRole::server || role == CommandRole::setup; }
};

// The set of faults that `drydock run` adds to a drill with checks.
inline constexpr const char* kNoFaults = "no-faults";

struct ApplicationSpec {
  std::vector<CommandSpec> programs;  // By name.
  std::vector<reports::FactCheck> checks;
  std::string directory;  // Relative paths of real files start there.
  // The secrets that the file had. The scenario names them as ${env:NAME} instead.
  std::map<std::string, std::string> secrets;

  bool has(CommandRole role) const {
    return std::ranges::count(programs, role, &CommandSpec::role) > 0;
  }
  // Returns null if there is none.
  const CommandSpec* program(const std::string& name) const {
    const auto found = std::ranges::find(programs, name, &CommandSpec::name);
    return found == programs.end() ? nullptr : &*found;
  }
  // Returns the programs that can show this role with a line.
  std::vector<const CommandSpec*> with_role_line(const std::string& role) const {
    std::vector<const CommandSpec*> found;
    for (const CommandSpec& each : programs) {
      if (each.role_lines.contains(role)) found.push_back(&each);
    }
    return found;
  }
  std::vector<const CommandSpec*> sources_of(const std::string& fact) const {
    std::vector<const CommandSpec*> sources;
    for (const CommandSpec& each : programs) {
      if (each.facts.contains(fact)) sources.push_back(&each);
    }
    return sources;
  }
};

}  // namespace drydock::scenarios
