// The JVM of a server or client in the simulator. It sees the JDK and the jars under fixed names,
// and nothing else of the real machine except the system's libraries.
#pragma once

#include "scenarios/src/rocketmq/server_events.hpp"
#include "scenarios/src/traced/jvm_profile.hpp"

namespace drydock::scenarios {

// Returns true for a line that the JVM prints during a garbage collection.
bool is_about_collection(std::string_view line);

// Throws InputError if one of RocketMQ's jars would hide another version of itself.
void check_jars(const RocketMqInstall& install);

// Returns a JVM with the jars, but without a main class. `archive` is the real path of a class
// archive, or empty.
sim::traced::Options traced_jvm(const RocketMqInstall& install, const std::string& archive);
// Makes the JVM run a server.
void add_server(const RocketMqInstall& install, const ProgramSpec& spec, const ServerConf& conf,
                sim::traced::Options& jvm);
// Makes it run Recovery.java, with the options of a broker. Compiles that, unless it is in the
// cache. Throws InputError.
void add_recovery(const RocketMqInstall& install, const ProgramSpec& broker,
                  sim::traced::Options& jvm);
// Compiles what add_server needs, unless it is in the cache. Throws InputError.
void prepare_launcher(const RocketMqInstall& install);
// Gives a server the files of ACL 1, with the drill's account.
void add_access_files(const ProgramSpec& spec, sim::traced::Options& jvm);
// Makes it run a client on the host with this address. The client must have been compiled.
void add_client(const RocketMqInstall& install, const ProgramSpec& spec, std::uint32_t address,
                sim::traced::Options& jvm);

}  // namespace drydock::scenarios
