// The JVM of a server in the simulator. It sees the JDK and the jars under fixed names, and nothing
// else of the real machine except the system's libraries.
#pragma once

#include "scenarios/src/rocketmq/java_command.hpp"
#include "sim/traced/program.hpp"

namespace drydock::scenarios {

std::string jdk_version(const RocketMqInstall& install);

// Returns true for a line that the JVM prints during a garbage collection.
bool is_about_collection(std::string_view line);

// Throws InputError if one of RocketMQ's jars would hide another version of itself.
void check_jars(const RocketMqInstall& install);

// `conf` is the text of the server's configuration file.
sim::traced::Options traced_jvm(const RocketMqInstall& install, const ProgramSpec& spec,
                                const std::string& conf);

// Returns RunResult::platform. `opened` has the real path of each name that a JVM has opened.
std::map<std::string, std::string> platform_of(const RocketMqInstall& install,
                                               std::map<std::string, std::string> opened);

}  // namespace drydock::scenarios
