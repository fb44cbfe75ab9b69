// tools/validate tests a shared device for `drydock validate device`. Every test is a script of
// one-line commands, so the same test runs on Linux, on another host and in the simulator.
//
//   path          this file: the commands of one host
//   device_path   executes them through the runtime interfaces
//   session       runs scripts on the paths of several hosts
//   checks        the properties that fencing relies on
//   simulated     sessions on a simulated device
//   matching      which simulated target behaves like the device
//   latency       command latencies, and the profile that holds them
//   summary       what the command prints
//   linux_path    refuses unsuitable devices, and opens the others
//   inspect       describes a device without changing it
//   remote_path   a path on another host, through ssh
//   command       `validate device` and `validate path`
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/runtime/task.hpp"

namespace drydock::validate {

// No command reads or writes outside of this area, which has 2,048 blocks.
inline constexpr std::int64_t kAreaOffset = 1 << 20;
inline constexpr std::int64_t kAreaBytes = 8 << 20;
inline constexpr std::int64_t kBlockBytes = 4096;

// The names of reservation types in commands and reports, indexed by RTYPE.
inline constexpr std::string_view kTypeNames[] = {"-", "WE", "EA", "WERO", "EARO", "WEAR", "EAAR"};

// The answer of a path that can no longer be reached.
inline constexpr std::string_view kLost = "lost";

// One host's access to the device. A command returns the answer in the table, or "ok" if there is
// none. After an error it returns "conflict", "invalid" or the name of another ErrorCode.
//
//   register KEY, replace KEY NEW, unregister KEY, clear KEY
//   acquire KEY TYPE, release KEY TYPE
//   preempt KEY VICTIM TYPE, abort KEY VICTIM TYPE    `abort` is preempt-and-abort
//   report                 "TYPE HOST=KEY* HOST=KEY", where * marks a holder
//   generation, persists   these fields of the report
//   wipe                   removes the reservation and all registrations
//   write BLOCK NUMBER, read BLOCK, flush             direct I/O; `read` returns the number
//   cached-write BLOCK NUMBER, cached-read BLOCK, cached-sync, purge
//   start-writes           keeps writes in flight in the background, until one fails
//   finish-writes          waits for them; "aborted" if one failed without a conflict
//   refused-writes         how many of those in flight after `start-writes` met a conflict
//   snapshot               a checksum of the blocks that those writes change
//   reconnect              resets the connection between the host and the device
//   time COMMAND           the nanoseconds that a successful command took
//   host, identity, block-size
class Path {
 public:
  virtual ~Path() = default;
  // Runs one command. A path runs one command at a time.
  virtual Task<std::string> run(std::string command) = 0;
};

// Splits `text` at `separator`, trims the blanks around each part, and drops empty parts.
std::vector<std::string> split(std::string_view text, char separator);
// Returns the value of a decimal number, or nothing for any other text.
std::optional<std::int64_t> number_in(std::string_view text);

}  // namespace drydock::validate
