// The releases that a drill uses besides its own: those of its upgrades and of its clients.
#pragma once

#include <string>
#include <vector>

#include "scenarios/src/drill/cells.hpp"
#include "scenarios/src/drill/json_at.hpp"

namespace drydock::scenarios {

// Returns true for a version such as "5.3.3" or "5.3.4-fix". It is safe in a path and for Maven.
bool is_version(const std::string& text);

// Returns true for a value that the key `client` can have.
bool is_client(const std::string& text);
// Reads the key `client` or `clients`.
std::string read_client(const JsonAt& json);
// Reads the members of operator.upgrade.
void read_upgrade(const JsonAt& json, const Drill& drill, FaultSpec& fault);
// Returns why a broker cannot get this setting with the upgrade, or an empty string.
std::string why_not_set(const faults::Parameters& upgrade, RocketMqRelease release,
                        const std::string& key, const std::string& value);

bool selects_broker(const Drill& drill, const faults::Selector& on);
// Returns true if the selector means one of RocketMQ's servers.
bool selects_server(const Drill& drill, const faults::Selector& on);
// Returns the name servers and the other servers without a message store.
std::vector<std::string> servers_without_store(const Drill& drill);
// Returns the known release that is nearest to the one after the upgrade, which may be null.
RocketMqRelease release_after(const Drill& drill, const faults::Parameters* upgrade);

}  // namespace drydock::scenarios
