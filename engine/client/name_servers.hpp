// The name servers that a client asks for routes, and how it moves from one to the next.
#pragma once

#include <cstdint>
#include <vector>

#include "engine/runtime/network.hpp"

namespace drydock {

// A client uses one name server until its connection fails, and then the next one. This says what
// happens to the request that failed.
enum class NameServerFailover : std::uint8_t {
  // If the connection was refused, the same request goes to the next name server. This suits a
  // command that makes only a few requests.
  same_request,
  // The request fails, as in RocketMQ's NettyRemotingClient. Drills use this.
  next_request,
  // Like `same_request`, but also after a time-out. See Behaviour::legacy_timing.
  legacy,
};

struct NameServers {
  std::vector<Endpoint> endpoints;  // At least one.
  NameServerFailover failover = NameServerFailover::same_request;
};

}  // namespace drydock
