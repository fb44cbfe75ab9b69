// Finds a broker's registrations in the bytes that it exchanges with its name servers.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "engine/runtime/network.hpp"
#include "engine/wire/remoting_frame.hpp"

namespace drydock::scenarios {

// Bytes that have passed through one of a server's outgoing connections.
struct Traffic {
  std::int32_t connection = 0;  // No other open connection of the process has this number.
  Endpoint peer;
  bool sent = false;  // False if the server has received the bytes.
  SharedBytes bytes;  // If it is empty, a new connection begins.
};

// The role with which a broker registers.
struct AnnouncedRole {
  std::int64_t broker_id = 0;  // It is 0 for a master, and negative before an election.
  std::int64_t epoch = 0;      // The master's epoch in Controller mode.
};

class Registrations {
 public:
  struct Progress {
    std::optional<AnnouncedRole> announced;  // The latest request in these bytes.
    int completed = 0;                       // The registrations that the peer has accepted.
  };

  Progress take(const Traffic& traffic);

 private:
  struct Connection {
    FrameDecoder requests;
    FrameDecoder responses;
    std::set<std::int32_t> unanswered;  // The opaque of each registration.
  };
  std::map<std::int32_t, Connection> connections_;
};

}  // namespace drydock::scenarios
