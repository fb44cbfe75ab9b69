// Pure: the history of a CommitLog, which tells whether two logs of equal length are equal.
//
// Each time a broker starts to write as the master, it begins an epoch with a new random id. A
// replica keeps its master's list of epochs. Two logs then hold the same bytes up to the end of the
// last epoch that both lists contain. Kafka's leader epochs (KIP-101) use the same idea.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "engine/types/bytes.hpp"
#include "engine/types/ids.hpp"

namespace drydock {

struct LogEpoch {
  std::uint64_t id = 0;
  PhysicalOffset start;  // The end of the log when the epoch began. No record spans this offset.
  // Identifies the master if it replicates only flushed data. It is 0 for any other master.
  std::uint64_t flushing_master = 0;

  friend bool operator==(const LogEpoch&, const LogEpoch&) = default;
};

// The oldest epoch comes first and starts at 0. It is never removed, so its id names the log.
using Lineage = std::vector<LogEpoch>;
inline constexpr std::size_t kLogEpochsMax = 4'096;

// Appends an epoch, and removes those that a crash has cut off.
Lineage with_new_epoch(Lineage lineage, LogEpoch epoch);

// Returns how much of a replica's log, which ends at `replica_end`, its master's log shares.
// Returns none if they are different logs. A replica without a lineage is trusted.
std::optional<PhysicalOffset> common_end(const Lineage& master, const Lineage& replica,
                                         PhysicalOffset replica_end);

// Returns true if the master has lost flushed data that the replica holds in a record which ends at
// or before `records_end`. No crash explains that; the master's log is damaged.
bool lost_flushed_data(const Lineage& master, const Lineage& replica, PhysicalOffset records_end);

// The same format is used on disk and on the HA port: (id:u64 start:i64 master:u64)* crc:i32,
// big-endian.
SharedBytes encode_lineage(const Lineage& lineage);
std::optional<Lineage> decode_lineage(std::span<const std::byte> bytes);

}  // namespace drydock
