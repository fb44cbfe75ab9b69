// What an error of the gRPC client says about a send.
#pragma once

#include <array>
#include <string_view>

#include "engine/client/producer.hpp"

namespace drydock::scenarios {

// `error` is the message of the client's exception. It has either a status of gRPC itself, or a
// code of RocketMQ's definition.proto.
inline SendDetail detail_of_grpc_error(std::string_view error) {
  using enum SendDetail;
  constexpr auto kSigns = std::to_array<std::pair<std::string_view, SendDetail>>({
      {"response-code=50002", slave_not_available},  // HA_NOT_AVAILABLE
      {"response-code=50400", timed_out},            // PROXY_TIMEOUT
      {"response-code=50401", flush_disk_timeout},   // MASTER_PERSISTENCE_TIMEOUT
      {"response-code=50402", flush_slave_timeout},  // SLAVE_PERSISTENCE_TIMEOUT
      {"response-code=42900", system_busy},          // TOO_MANY_REQUESTS
      {"response-code=40402", no_route},             // TOPIC_NOT_FOUND
      {"RemotingConnectException", not_connected},   // The proxy has not reached the broker.
      {"RemotingSendRequestException", connection_lost},
      {"RemotingTimeoutException", timed_out},
      {"response-code=", other_refusal},
      {"DEADLINE_EXCEEDED", timed_out},
      {"Connection refused", not_connected},
      {"UNAVAILABLE", connection_lost},
      {"Connection reset", connection_lost},
  });
  for (const auto& [sign, detail] : kSigns) {
    if (error.contains(sign)) return detail;
  }
  return other_refusal;
}

}  // namespace drydock::scenarios
