// A broker's connections to its controllers. Heartbeats go to all of them, and requests go to the
// one that was last named as their leader.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>

#include "engine/controller/protocol.hpp"
#include "engine/replication/ha_configuration.hpp"
#include "engine/wire/request_connection.hpp"

namespace drydock {

class ControllerClient {
 public:
  ControllerClient(Context& context, const ControlledConfiguration& configuration)
      : context_(context), configuration_(configuration) {}

  // Asks one controller after the other for the leader. Returns false if none of them knows it.
  Task<bool> find_leader();
  // Repeats find_leader every syncControllerMetadataPeriod, until it is cancelled.
  Task<void> follow_leader();
  // Returns nothing if the leader is unknown or gives no valid answer in time.
  Task<std::optional<ControllerResponse>> ask(ControllerRequest request);
  // Sends a heartbeat to one controller at once and then periodically, until it is cancelled.
  Task<void> send_heartbeats(Endpoint controller, std::function<ControllerRequest()> heartbeat);
  // Closes the connections, which the leader takes for this broker's death.
  Task<void> close();

 private:
  Task<std::optional<ControllerResponse>> ask(Endpoint controller, ControllerRequest request);
  RequestConnection& connection_to(Endpoint controller);

  Context& context_;
  const ControlledConfiguration& configuration_;
  std::map<Endpoint, std::unique_ptr<RequestConnection>> connections_;
  std::optional<Endpoint> leader_;
};

}  // namespace drydock
