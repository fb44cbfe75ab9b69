// The scenario's /topology/controllers.
#pragma once

#include <string>
#include <vector>

#include "engine/controller/controller_configuration.hpp"
#include "scenarios/src/drill/json_at.hpp"

namespace drydock::scenarios {

struct ControllersSpec {
  std::vector<FenceProgramSpec> members;  // In name servers, they have the name servers' names.
  bool in_name_servers = false;
  ControllerConfiguration configuration;  // Without peers, behaviour and bugs.
  bool jraft = false;
  std::vector<std::string> jraft_timers;  // As KEY=VALUE.
};

// Gives the controllers hosts with disks, unless the topology names them.
void fill_controller_defaults(Json& topology);
// Reads the section into Drill::ha_settings. The hosts, brokers and name servers have been read.
void read_controllers(const JsonAt& json, Drill& drill);
// The drill must be in Controller mode.
const ControllersSpec& controllers_of(const Drill& drill);

}  // namespace drydock::scenarios
