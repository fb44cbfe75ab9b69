// scenarios/src/world_sim_rocketmq runs RocketMQ's own servers in the simulated world.
//
//   jar_world      the servers of one run (this file)
//   jar_support    which drills can run, and what their reports must say
//   traced_run     one incarnation of a server (traced_server) or of a client (traced_client)
//   traced_jvm     its command line, and the real files that it sees
//   broker_witness the starts and file calls of the brokers, for a sweep
//   class_archive  the parsed classes, with which a JVM starts faster
#pragma once

#include "scenarios/src/rocketmq/java_command.hpp"
#include "scenarios/src/rocketmq/limits.hpp"

namespace drydock::scenarios {

inline constexpr const char* kLogHeading =
    "# RocketMQ's output, recorded by Drydock. Columns: virtual seconds, process, line.\n";

Reason why_not_on_jars(const Experiment& experiment, const Cell& cell);
// Adds the notes about RocketMQ's servers on simulated machines.
void describe_for_jars(Experiment& experiment);
// Names the cells' JDKs in the facts. A scenario that states another one cannot pass.
void describe_jdks(const std::map<reports::CellId, RocketMqInstall>& installs,
                   Experiment& experiment);

// Makes every simulated run of the experiment use the jars. Unless `logs` is empty, each run writes
// its servers' output to a file in that existing directory.
void use_jars(Experiment& experiment, std::map<reports::CellId, RocketMqInstall> installs,
              std::string logs);

}  // namespace drydock::scenarios
