// The options of the JVM that runs one of RocketMQ's servers, and what a report says about them.
// docs/reference/jar-launch.md lists them.
#pragma once

#include <string>
#include <vector>

#include "scenarios/src/rocketmq/java_command.hpp"
#include "scenarios/src/rocketmq/limits.hpp"

namespace drydock::scenarios {

// Returns the major version of the first broker that names its JDK, or 0.
int named_jdk(const Drill& drill);

// Returns the options of the release's start script and of the deployment. `install` has the jars
// that the server runs.
std::vector<std::string> server_options(const RocketMqInstall& install, const ProgramSpec& spec,
                                        Watched watched);

// Returns the sentences on a JDK that stands in for the broker's own, or an empty string.
std::string stand_in_text(const Jdk& jdk, const JvmSpec& jvm);
// Adds the notes on the JDK that runs this drill, and on the options that its brokers do not get.
// It starts that JDK once, to see whether it accepts the brokers' options.
void describe_jvms(const RocketMqInstall& install, const Drill& drill, Watched watched,
                   reports::NoteBook& notes);

}  // namespace drydock::scenarios
