// The configuration of one controller process, and its entry point.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/nameserver/name_server.hpp"
#include "engine/runtime/context.hpp"
#include "engine/types/behaviour.hpp"
#include "engine/types/seeded_bugs.hpp"

namespace drydock {

// A member of the controllers' quorum. Its peers and the brokers use the same port.
struct ControllerPeer {
  std::string id;
  Endpoint endpoint;
};

// Defaults are those of RocketMQ 5.3.3's ControllerConfig; the comment names the key.
struct ControllerConfiguration {
  std::string group = "group1";                               // controllerDLegerGroup
  std::string self_id = "n0";                                 // controllerDLegerSelfId
  std::vector<ControllerPeer> peers;                          // controllerDLegerPeers
  std::string store_path = "/controller";                     // controllerStorePath
  Duration scan_not_active_broker_interval = Duration::s(5);  // scanNotActiveBrokerInterval
  Duration scan_inactive_master_interval = Duration::s(5);    // scanInactiveMasterInterval
  std::int32_t elect_master_max_retry_count = 3;              // electMasterMaxRetryCount
  bool enable_elect_unclean_master = false;                   // enableElectUncleanMaster
  bool notify_broker_role_changed = true;                     // notifyBrokerRoleChanged
  bool process_read_event = false;                            // processReadEvent
  // With enableControllerInNamesrv, the same process also runs this name server.
  std::optional<NameServerConfiguration> name_server;
  Behaviour behaviour;
  SeededBugs bugs;
};

// Runs a controller, and its name server if it has one, until `context.terminate` is set. It also
// returns, after an error line in the log, if it cannot open its log or its port.
Task<void> run_controller(Context& context, ControllerConfiguration configuration);

}  // namespace drydock
