// Decides which runs on Linux have faulty disks, and what those are like.
#pragma once

#include <optional>
#include <string>

#include "faults/real_disk/faulty_disk.hpp"
#include "scenarios/src/drill/cells.hpp"

namespace drydock::scenarios {

// Returns true if a fault of the cell needs faulty disks.
bool has_disk_faults(const Drill& drill, const Cell& cell);
// Returns true if the drill has a throttle, a dirty limit, or a load that could fill a disk.
bool has_disk_limits(const Drill& drill, Duration load_time);

// The host must have a disk.
faults::FaultyDiskOptions faulty_disk_of(const Drill& drill, const HostSpec& host);

// Returns what the cell asks of a disk that no faulty disk can do, such as "errors=panic".
std::optional<std::string> unsupported_by_disks(const Drill& drill, const Cell& cell);

// Returns what this machine lacks for the drill's disks, in one line with a remedy. `images` is the
// value of --disk-dir, or empty.
std::optional<std::string> why_no_disks(const Drill& drill, Duration load_time,
                                        const std::string& images);

}  // namespace drydock::scenarios
