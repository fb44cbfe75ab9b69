// Pure: the list of master epochs that describes a broker's CommitLog in Controller mode, and the
// two small files in which a broker keeps that list and its identity.
//
//   epochFileCheckpoint := count "\n" crc "\n" { epoch "-" start "\n" }
//   brokerIdentity      := cluster "#" name "#" id
//   brokerIdentity-temp := cluster "#" name "#" id "#" check code
//
// The CRC covers the entries, and 0 means that it is not checked.
// Source: EpochFileCache, CheckpointFile, BrokerMetadata and TempBrokerMetadata.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/types/ids.hpp"

namespace drydock {

// RocketMQ's handshake has room for this many entries.
inline constexpr std::size_t kEpochsMax = 1'000;

// The master of `epoch` wrote the log from `start` up to the start of the next entry.
struct EpochEntry {
  std::int32_t epoch = 0;
  PhysicalOffset start;
  friend bool operator==(const EpochEntry&, const EpochEntry&) = default;
};
// The epochs increase, and the starts never decrease.
using Epochs = std::vector<EpochEntry>;

bool is_ordered(const Epochs& epochs);
// Returns -1 for an empty list.
std::int32_t last_epoch(const Epochs& epochs);
// Returns the index of the entry that covers `offset`, or nothing if the first one starts after it.
std::optional<std::size_t> entry_at(const Epochs& epochs, PhysicalOffset offset);
// Appends the entry only if its epoch and its start are both larger than the last one's, as
// RocketMQ does. Returns true if it did.
bool append_if_later(Epochs& epochs, EpochEntry entry);
// Removes the entries that start at or after `offset`.
void truncate_epochs(Epochs& epochs, PhysicalOffset offset);

// Returns the offset up to which two logs are equal: the end of the newest epoch that both have
// with the same start. Returns nothing if they have no such epoch.
std::optional<PhysicalOffset> consistent_point(const Epochs& own, PhysicalOffset own_end,
                                               const Epochs& master, PhysicalOffset master_end);

std::string encode_epoch_file(const Epochs& epochs);
// Returns nothing if the text is damaged.
std::optional<Epochs> decode_epoch_file(std::string_view text);

struct ReplicaIdentity {
  std::string cluster_name;
  std::string broker_name;
  std::int64_t id = 0;
  std::string check_code;  // Empty once the controller has confirmed the id.
  friend bool operator==(const ReplicaIdentity&, const ReplicaIdentity&) = default;
};
std::string encode_identity(const ReplicaIdentity& identity);
// Returns nothing if the text is damaged.
std::optional<ReplicaIdentity> decode_identity(std::string_view text);

}  // namespace drydock
