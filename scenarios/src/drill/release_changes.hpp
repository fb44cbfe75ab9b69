// What is known about a drill's upgrades without a run: their effect on the keys of broker.conf.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "scenarios/src/drill/broker_files.hpp"

namespace drydock::scenarios {

// Throws InputError if the fault is an upgrade to a release without the mode that this key enables.
void require_mode_after(const Drill& drill, const FaultSpec& fault, std::string_view key);

// Reads the values as this release reads them from a broker.conf.
ConfigurationResult read_as(RocketMqRelease release,
                            const std::map<std::string, std::string>& values);

// Fills in DrillFacts::release_changes. Throws InputError if a release lacks the cluster's mode.
void report_release_changes(const std::vector<BrokerFile>& files, const Settings& settings,
                            Experiment& experiment);

}  // namespace drydock::scenarios
