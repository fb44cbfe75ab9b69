// Loopback addresses that no other run on this machine uses.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "engine/linux/descriptor.hpp"

namespace drydock::scenarios {

// A block of addresses in 127.128.0.0/9. It is reserved by the name of an abstract Unix socket,
// which the kernel releases when the process ends.
class LoopbackBlock {
 public:
  static constexpr std::uint32_t kAddresses = 2048;  // A block begins at a multiple of its size.

  // Throws std::system_error if no block is free.
  LoopbackBlock();

  // Returns the address of the host with this number, counted from 1.
  std::uint32_t address(std::uint32_t host) const;
  // Returns why the hosts cannot listen on the port, or nothing.
  std::optional<std::string> why_not_free(std::uint16_t port) const;

 private:
  on_linux::OwnedDescriptor reservation_;
  std::uint32_t first_ = 0;
};

}  // namespace drydock::scenarios
