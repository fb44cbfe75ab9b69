// The topology of a scenario, while a user's cluster is added to it.
#pragma once

#include <string>
#include <vector>

#include "scenarios/src/drill/json_at.hpp"

namespace drydock::scenarios {

struct Topology {
  struct Broker {
    std::string name;
    std::string host;
    int position = 0;  // In its group; the master has 0.
  };

  Json json;
  int zones = 0;  // If positive, the hosts get the label "zone", in turns.
  std::vector<std::vector<Broker>> groups = {};
  // The brokers that a mode has to complete. The others are the drill's own, in the drill's mode.
  std::vector<Broker> new_brokers = {};
  std::map<std::string, std::vector<std::string>> hosts_by_machine = {};
  std::size_t own_groups = 0;  // The number of groups that the drill was written for.
  bool has_control_plane = false;
  std::vector<std::string> control_hosts = {};  // Those of `add_control_host`.
  bool own_elections = false;  // True if the drill was written for a mode with elections.

  // Each of these returns the host's name. `position` selects the zone.
  std::string add_host(const std::string& name, int position, const std::string& machine = "");
  std::string add_control_host(const std::string& name, int position,
                               const std::string& machine = "");
  // The new host is a copy of the broker's.
  std::string add_standby(const Broker& broker, int position);

  // Turns the disk of the broker's host into one that a new standby host attaches too. Returns the
  // disk's name.
  std::string share_disk(const Broker& broker, int standby_position);

 private:
  std::string name_for(const Broker& broker, const char* name) const;
};

}  // namespace drydock::scenarios
