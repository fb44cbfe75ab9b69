// Reads the file of a controller: a controller.conf, or a namesrv.conf with
// enableControllerInNamesrv=true. Source: ControllerStartup, NamesrvStartup and ControllerConfig.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "engine/config/configuration.hpp"
#include "engine/controller/controller_configuration.hpp"

namespace drydock {

inline constexpr std::size_t kControllerPeersMax = 9;

struct ControllerConf {
  // A peer that is given by a host name has the address 0. `peers` is empty if the file has no
  // usable controllerDLegerPeers, and `store_path` keeps its default unless the file sets it.
  ControllerConfiguration configuration;
  std::vector<std::string> peer_hosts;  // The host of each peer, as it is written.
  bool names_store = false;             // True if the file sets controllerStorePath.
  // The notes are in the order of the lines. `stops_real_broker` marks those with which
  // `drydock serve controller` does not start.
  std::vector<ConfigurationNote> notes;
  // The values that take effect. Passing them to set_controller_property in this order gives
  // `configuration` again.
  std::vector<Setting> settings;
};

// Reads the file as RocketMQ does. If a key occurs twice, the last line wins. A value that RocketMQ
// ignores gets a note and the value that RocketMQ really uses.
ControllerConf parse_controller_conf(std::string_view text);

// Sets one key to a value from a scenario or the command line, and appends notes. An invalid value
// or an unknown key is an error, and leaves the configuration unchanged. Set
// enableControllerInNamesrv before the name server's keys, listenPort and supportActingMaster.
void set_controller_property(ControllerConfiguration& configuration, std::string_view key,
                             std::string_view value, int line,
                             std::vector<ConfigurationNote>& notes);

// Returns true if the key belongs in the file of a controller and has an effect in Drydock.
bool is_controller_key(std::string_view key);

}  // namespace drydock
