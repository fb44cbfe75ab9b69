// Finds the JDK that runs RocketMQ's jars.
#pragma once

#include "scenarios/src/rocketmq/java_command.hpp"

namespace drydock::cli {

// Returns an installed JDK with this major version. If there is none, or if `major` is 0, it
// returns the one of JAVA_HOME or PATH. Throws scenarios::InputError if there is no JDK.
scenarios::Jdk find_jdk(int major);

}  // namespace drydock::cli
