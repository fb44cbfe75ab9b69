// A JVM in the simulator. It sees the JDK and RocketMQ's jars under fixed names, so that a seed
// does not depend on where they are installed.
#pragma once

#include "scenarios/src/rocketmq/java_command.hpp"
#include "scenarios/src/traced/platform.hpp"
#include "sim/traced/program.hpp"

namespace drydock::scenarios {

inline constexpr std::string_view kShownRoot = "/drydock";
inline constexpr const char* kShownJdk = "/drydock/jdk";
inline constexpr const char* kShownJava = "/drydock/jdk/bin/java";
inline constexpr const char* kShownHome = "/drydock/rocketmq";
inline constexpr const char* kShownArchive = "/drydock/classes.jsa";

// Whose code a JVM runs. RocketMQ's gets further options, which would change an application.
enum class JvmUse : std::uint8_t { rocketmq, application };

// Returns a JVM with the options that the tracer needs, but without a class path or a main class.
sim::traced::Options jvm_profile(const Jdk& jdk, JvmUse use);
// Shows the real file `archive` to the JVM, and appends the options that use it.
void add_class_archive(const Jdk& jdk, const std::string& archive, sim::traced::Options& jvm);
// Shows RocketMQ's jars and its home directory to the JVM, and appends the class path.
void add_rocketmq_jars(const RocketMqInstall& install, sim::traced::Options& jvm);
// Returns the real jars by their fixed names. The same jars give the same order in any directory.
std::map<std::string, std::string> shown_jars(const RocketMqInstall& install);

// Returns RunResult::platform for JVMs that have used these files.
std::map<std::string, std::string> platform_of(const Jdk& jdk, RealUse used);
// Returns a digest of Drydock, the JDK, these files and the rest of the platform.
std::string digest_of_programs(const Jdk& jdk, std::map<std::string, std::string> files);

}  // namespace drydock::scenarios
