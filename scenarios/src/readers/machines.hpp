// Finds the processes that run on one machine, from the addresses in their files.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "scenarios/src/readers/sources.hpp"

namespace drydock::readers {

// Returns the parts of a list without blanks around them, and without empty ones.
std::vector<std::string> list_parts(std::string_view list, char separator);
bool is_loopback_host(std::string_view host);

// Gives processes with one address the same machine, and keeps together those that have the same
// machine already. A process that shares nothing ends up without a machine.
void place_on_machines(ClusterInput& input);

// Returns true for the file of a broker in Controller mode.
bool is_controlled(const scenarios::UserConfiguration& file);

// Adds a missing fact if a deployment has brokers in Controller mode, but no controller.
void require_controllers(const std::string& place, ClusterInput& input);

// Warns if brokers that are placed on separate hosts reach each other only through loopback.
void warn_of_loopback(ClusterInput& input);

// Reports replicas that have no name server in common.
void check_name_servers(ClusterInput& input);

}  // namespace drydock::readers
