// The message with which the library of host_sockets.cpp reports a JVM's traffic.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

namespace drydock::scenarios {

// The message ends after the last byte that is used. Without any, it reports a new connection.
struct TappedBytes {
  std::int32_t descriptor;
  std::uint32_t peer;  // The address, in host byte order.
  std::uint32_t sent;  // It is 0 if the JVM has received the bytes.
  std::array<std::byte, 4096> bytes;
};

}  // namespace drydock::scenarios
