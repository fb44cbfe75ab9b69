// From a program of a drill to what the tracer starts.
#pragma once

#include "scenarios/src/traced/jvm_profile.hpp"
#include "scenarios/src/world/command.hpp"

namespace drydock::scenarios {

// The working directory of every program. It is on the simulated disk, and the program's files
// appear in it under their relative paths.
inline constexpr const char* kCommandDirectory = "/home/app";

// What a command needs from this machine. The functions throw InputError.
struct CommandMeans {
  std::function<Jdk()> jdk;
  std::function<RocketMqInstall(const Drill&)> rocketmq;
  std::function<std::optional<std::string>(const std::string& name)> variable;
  std::string cache;  // A directory.
};

struct CommandLine {
  // It has the arguments and the variables that come before the user's.
  sim::traced::Options options;
  std::vector<std::string> arguments = {};            // The user's, with their placeholders.
  std::map<std::string, std::string> variables = {};  // The value of each ${env:NAME}.
  // The regular files that the drill names, by the names that the program sees.
  std::map<std::string, std::string> files = {};
  std::map<std::string, std::string> templates = {};  // The texts of those that have placeholders.
  std::optional<Jdk> jdk = {};
  std::string jar = {};   // The name of the file after -jar, or empty.
  std::string hint = {};  // A sentence about a real file that an argument seems to mean.
};

// `secrets` come before the real variables. Throws InputError.
CommandLine find_command(const Drill& drill, const CommandSpec& spec,
                         const std::map<std::string, std::string>& secrets,
                         const CommandMeans& means);
// Does the same for the program's ready_command.
CommandLine find_readiness(const Drill& drill, const CommandSpec& spec,
                           const std::map<std::string, std::string>& secrets,
                           const CommandMeans& means);

// Returns a JVM for an application, without a class path or a main class.
sim::traced::Options application_jvm(const Jdk& jdk);
// Returns what the tracer needs for this incarnation.
sim::traced::Options options_of(const CommandLine& line, const CommandProgram& command);

}  // namespace drydock::scenarios
