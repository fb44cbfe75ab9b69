// A prober's connection to the node agent of its host.
#pragma once

#include "engine/fencing/agent_protocol.hpp"

namespace drydock {

class AgentLink {
 public:
  AgentLink(Network& network, std::uint16_t port) : network_(network), port_(port) {}

  // One at a time. Errors: permission_denied (the agent has not done it), timed_out,
  // connection_reset (there is no agent, or it has ended). The next request after an error takes a
  // new connection, which tells the agent that this one is given up.
  Task<Result<FenceView>> ask(AgentRequest request, Deadline deadline);

 private:
  Task<Result<SharedBytes>> exchange(SharedBytes request, Deadline deadline);

  Network& network_;
  std::uint16_t port_;
  std::unique_ptr<Stream> stream_;
};

}  // namespace drydock
