// The keeper is the parent of a volume's application, and the first process of its PID namespace.
// The kernel kills all processes of that namespace when the keeper ends, and reports its end only
// after theirs (pid_namespaces(7)). The agent therefore watches and signals only the keeper.
//
// The keeper is also the watchdog. It needs neither the shared disk, the agent nor the prober. Its
// memory is locked, so it does not need the disk of this program either.
#pragma once

#include <linux/capability.h>

#include <array>
#include <optional>

#include "engine/runtime/processes.hpp"
#include "tools/node/node_conf.hpp"

namespace drydock::cli {

// With these, the keeper locks its memory whatever RLIMIT_MEMLOCK is, and raises its priority. The
// application gets neither.
inline constexpr std::array kKeeperCapabilities = {CAP_IPC_LOCK, CAP_SYS_NICE};

// Reads all pages of this process into memory, and locks them there. Returns a warning with the
// remedy if that is refused.
std::optional<std::string> lock_watchdog_memory();

// Returns the arguments with which this program runs `command` under the volume's keeper.
std::vector<std::string> keeper_arguments(const NodeConf& conf, const NodeVolume& volume,
                                          const std::vector<std::string>& command);

// Returns the name of the file in the run directory that has the watchdog's expiry. The agent
// creates it, filled with zeros, which mean no expiry.
inline std::string watchdog_file(const NodeVolume& volume) { return volume.name + ".watchdog"; }
inline constexpr std::int64_t kWatchdogFileBytes = 8;
// Returns false if that file cannot be opened.
bool set_watchdog(const NodeConf& conf, const NodeVolume& volume, Deadline expiry);

}  // namespace drydock::cli
