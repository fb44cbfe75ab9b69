// Gives each broker of a drill the settings of the user's broker.conf that applies to it.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "engine/config/settings.hpp"
#include "scenarios/src/drill/cells.hpp"

namespace drydock::scenarios {

struct BrokerFile {
  std::string file;  // Empty if the broker has no file and runs with RocketMQ's defaults.
  // The values that take effect, as in ConfigurationResult. A role or an id that does not fit the
  // broker's place in the topology is left out.
  std::vector<Setting> settings;
  // The last value of each key of RocketMQ, as it is written. Comments and secrets are redacted.
  std::map<std::string, std::string> written = {};

  // Returns null if the file does not set the key.
  const Setting* find(std::string_view key) const;
};

// Returns one entry per broker of the drill, in the drill's order, and adds what is wrong with the
// files to `facts`. Throws InputError if a file cannot be simulated. A mode that `settings` turns
// off is no obstacle.
std::vector<BrokerFile> read_broker_files(const Drill& drill, const UserConfigurations& users,
                                          const Settings& settings, reports::DrillFacts& facts);

}  // namespace drydock::scenarios
