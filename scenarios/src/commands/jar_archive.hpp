// A class archive has the classes that a jar loads in parsed form, so that it starts faster.
#pragma once

#include "scenarios/src/rocketmq/java_command.hpp"

namespace drydock::scenarios {

inline constexpr int kFirstJdkWithJarArchives = 14;  // It has the options that make one.

// Runs the jar alone on a simulated host, without arguments, and returns the archive that the JVM
// writes when it exits. So the bytes depend only on the JDK and the jar, and not on a drill.
// `shown` is the name that the JVM has for the file `real`. Returns an empty string if there is no
// archive.
std::string make_jar_archive(const Jdk& jdk, const std::string& shown, const std::string& real);

}  // namespace drydock::scenarios
