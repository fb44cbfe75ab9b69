// The broker.conf of RocketMQ's own broker, and the comparison with what the broker has read.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/src/rocketmq/server_launch.hpp"

namespace drydock::scenarios {

// Returns the values that a broker starts with: those of its file as they are written, and then
// those of the drill, the cell and --set.
ConfValues values_as_written(const Experiment& experiment, const Cell& cell,
                             const std::string& broker);

// The settings of one incarnation.
struct BrokerSettings {
  RocketMqRelease release = kDefaultRelease;
  ConfValues wanted;               // These are the user's, with the operators' changes.
  ConfValues given;                // These are in the file that the broker gets.
  std::set<std::string> replaced;  // The keys to which a row of replaced_keys() was applied.

  std::string text() const;
};

BrokerSettings settings_of(const Experiment& experiment, const Cell& cell, const ProgramSpec& spec,
                           const HostPlace& host);

struct SettingsCheck {
  int compared = 0;
  std::vector<std::string> differences;  // Such as "KEY=true instead of false".
};

// Compares the body of the broker's answer to GET_BROKER_CONFIG with `settings.wanted`.
SettingsCheck check_settings(const BrokerSettings& settings, std::string_view answer);

}  // namespace drydock::scenarios
