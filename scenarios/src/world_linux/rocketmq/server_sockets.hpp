// The sockets with which a drill observes RocketMQ's broker on Linux. No call waits for the broker.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "engine/linux/descriptor.hpp"
#include "scenarios/src/rocketmq/registrations.hpp"

namespace drydock::scenarios {

// Receives a copy of the bytes that a JVM exchanges with servers on one port; see tapped_bytes.hpp.
class TrafficTap {
 public:
  explicit TrafficTap(std::uint16_t port);

  std::uint16_t port() const { return port_; }
  int child_end() const { return child_end_.get(); }
  // Returns what has arrived since the last call.
  std::vector<Traffic> read();

 private:
  std::uint16_t port_;
  on_linux::OwnedDescriptor own_end_;
  on_linux::OwnedDescriptor child_end_;
};

// One short request on a connection of its own.
class PolledRequest {
 public:
  PolledRequest(Endpoint server, SharedBytes request);

  // Returns the response once it is complete. It never is if the connection fails.
  std::optional<RemotingCommand> poll();

 private:
  on_linux::OwnedDescriptor socket_;
  SharedBytes unsent_;
  FrameDecoder decoder_;
};

}  // namespace drydock::scenarios
