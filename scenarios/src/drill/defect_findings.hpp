// Finds the known defects of RocketMQ to which a drill's brokers and messages are exposed.
#pragma once

#include <string>
#include <vector>

#include "scenarios/src/drill/broker_files.hpp"

namespace drydock::scenarios {

// Returns the kinds of message that the cells send. Only RocketMQ has timed and popped ones.
std::vector<std::string> message_kinds_of(const Experiment& experiment, bool on_rocketmq);

// Adds the defects of any cell to the experiment's facts.
void report_defects(const std::vector<BrokerFile>& files, const Settings& settings,
                    const DefectScope& scope, Experiment& experiment);

// Compares the defects for any kind of message. The files have all settings of the cell's brokers.
reports::Upgrade changed_defects(const Drill& drill, const Cell& cell,
                                 const std::vector<BrokerFile>& before,
                                 const std::vector<BrokerFile>& after, RocketMqRelease release);

}  // namespace drydock::scenarios
