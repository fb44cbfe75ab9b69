// DLedger's file formats. docs/internals/raft.md describes them. Sources: DLedgerEntryCoder,
// MemberState, DLedgerMmapFileStore.
#pragma once

#include <optional>
#include <string>

#include "engine/raft/raft_message.hpp"
#include "engine/wire/big_endian.hpp"

namespace drydock {

inline constexpr std::int32_t kDLedgerMagic = 1;
inline constexpr std::int64_t kDLedgerHeaderBytes = 48;
inline constexpr std::int64_t kDLedgerIndexBytes = 32;

inline std::int64_t stored_bytes(const RaftEntry& entry) {
  return kDLedgerHeaderBytes + static_cast<std::int64_t>(entry.body.size());
}

// DLedger itself leaves the CRC of the body at 0.
enum class EntryCrc : std::uint8_t { zero, computed };
void write_dledger_entry(BigEndianWriter& writer, const RaftEntry& entry,
                         EntryCrc crc = EntryCrc::computed);
void write_dledger_index(BigEndianWriter& writer, const RaftEntry& entry);
// Decodes the entry at the start of `bytes` and copies its body. Returns none if the entry is
// incomplete or damaged.
std::optional<RaftEntry> decode_dledger_entry(std::span<const std::byte> bytes);

// The contents of the file `currterm`.
struct DLedgerTerm {
  RaftTerm term = 0;
  std::string voted_for;  // The id of a member; empty if there was no vote in this term.
};
std::string encode_dledger_term(const DLedgerTerm& term);
std::optional<DLedgerTerm> decode_dledger_term(std::string_view text);

// The contents of the file `checkpoint`.
struct DLedgerCheckpoint {
  RaftIndex last = -1;
  RaftIndex committed = -1;
};
std::string encode_dledger_checkpoint(DLedgerCheckpoint checkpoint);
std::optional<DLedgerCheckpoint> decode_dledger_checkpoint(std::string_view text);

}  // namespace drydock
