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

}  // namespace drydock::scenarios
