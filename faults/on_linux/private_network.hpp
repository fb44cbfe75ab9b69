// A network namespace of one run, and its packet filter.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "faults/schedule/targets.hpp"

namespace drydock::faults {

// The namespace has only a loopback device, on which each host has an address. It has no name, so
// the kernel removes it, with its rules, when its last process has ended.
class PrivateNetwork {
 public:
  // Returns the privilege or tool that is missing on this machine, with a remedy, or nothing.
  static std::optional<std::string> why_unavailable();

  // Moves the calling thread into a new namespace for the rest of its life. Threads and processes
  // that it starts afterwards are there too. Throws std::runtime_error.
  PrivateNetwork();

  // Silently drops the packets from one set of addresses to another. If `ports` is not empty, only
  // TCP segments from or to these ports are dropped.
  Undo drop(const std::vector<std::uint32_t>& from, const std::vector<std::uint32_t>& to,
            const std::vector<std::uint16_t>& ports);
  // Silently drops all packets from and to an address.
  Undo isolate(std::uint32_t address);

 private:
  // Adds a table with an empty chain to `script`, and returns the table.
  std::string add_table(std::string& script);

  int tables_ = 0;
};

}  // namespace drydock::faults
