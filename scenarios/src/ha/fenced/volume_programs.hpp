// Programs beside prober and node agent that use the disk of a fenced broker.
#pragma once

#include <functional>
#include <string>

#include "engine/fencing/agent.hpp"

namespace drydock::scenarios {

// Inside of the volume's file system.
inline constexpr const char* kPinnedFile = "/leases";

// What an operator does once, before anything runs or fails: mounts, makes the file with two leases
// that nobody owns, calls `pinned` while it is still mounted, and unmounts.
Task<void> pin_lease_file(Context& context, HostControl& host, VolumeGrant volume,
                          std::function<void()> pinned);
// Puts a copy in the place of that file. It gives up at any error, as do the next two.
Task<void> move_lease_file(Context& context, std::string path);
// Reads the first bytes of a device through the page cache, for as long as `goes_on`.
Task<void> scan_device(Context& context, std::string device, std::int64_t bytes,
                       std::function<bool()> goes_on);
// Writes 256 KiB of zeros into the page cache of a device, and syncs nothing.
Task<void> dirty_device(Context& context, std::string device, std::int64_t offset_bytes);
// Allocates a file until `used_percent` of its file system are in use, and syncs it, so that the
// disk stays full after a takeover.
Task<void> fill_volume(Context& context, std::string path, std::int32_t used_percent);

}  // namespace drydock::scenarios
