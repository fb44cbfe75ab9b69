#include "engine/raft/dledger_formats.hpp"

#include "engine/wire/compression.hpp"
#include "engine/wire/remoting_command.hpp"

namespace drydock {

namespace {

// Returns the value of the first complete line "KEY=VALUE".
std::optional<std::string_view> line_value(std::string_view text, std::string_view key) {
  for (std::size_t end = text.find('\n'); end != std::string_view::npos; end = text.find('\n')) {
    const std::string_view line = text.substr(0, end);
    if (line.starts_with(key) && line.substr(key.size()).starts_with('=')) {
      return line.substr(key.size() + 1);
    }
    text.remove_prefix(end + 1);
  }
  return std::nullopt;
}

std::optional<std::int64_t> line_number(std::string_view text, std::string_view key) {
  const auto number = parse_decimal<std::int64_t>(line_value(text, key).value_or(""));
  if (!number || *number < -1 || *number > kRaftNumberMax) return std::nullopt;
  return number;
}

}  // namespace

void write_dledger_entry(BigEndianWriter& writer, const RaftEntry& entry, EntryCrc crc) {
  writer.integer(kDLedgerMagic);
  writer.integer(static_cast<std::int32_t>(stored_bytes(entry)));
  writer.integer(entry.index);
  writer.integer(entry.term);
  writer.integer(entry.position);
  writer.integer(std::int64_t{0});  // The fields channel and chainCrc are unused.
  writer.integer(crc == EntryCrc::zero ? 0U : body_crc(entry.body.span()));
  writer.integer(static_cast<std::int32_t>(entry.body.size()));
  writer.bytes(entry.body.span());
}

void write_dledger_index(BigEndianWriter& writer, const RaftEntry& entry) {
  writer.integer(kDLedgerMagic);
  writer.integer(entry.position);
  writer.integer(static_cast<std::int32_t>(stored_bytes(entry)));
  writer.integer(entry.index);
  writer.integer(entry.term);
}

std::optional<RaftEntry> decode_dledger_entry(std::span<const std::byte> bytes) {
  BigEndianReader reader(bytes);
  const auto magic = reader.integer<std::int32_t>();
  const auto size = reader.integer<std::int32_t>();
  RaftEntry entry;
  entry.index = reader.integer<std::int64_t>();
  entry.term = reader.integer<std::int64_t>();
  entry.position = reader.integer<std::int64_t>();
  reader.integer<std::int64_t>();
  const auto crc = reader.integer<std::uint32_t>();
  const auto body = reader.bytes(reader.integer<std::int32_t>());
  if (!reader.ok() || magic != kDLedgerMagic || size != kDLedgerHeaderBytes + std::ssize(body)) {
    return std::nullopt;
  }
  for (const std::int64_t number : {entry.index, entry.term, entry.position}) {
    if (number < 0 || number > kRaftNumberMax) return std::nullopt;
  }
  // DLedger itself leaves the CRC at 0.
  if (body.size() > kRaftBodyBytesMax || (crc != 0 && crc != body_crc(body))) return std::nullopt;
  entry.body = SharedBytes::copy_of(body);
  return entry;
}

std::string encode_dledger_term(const DLedgerTerm& term) {
  return "currTerm=" + std::to_string(term.term) + "\nvoteLeader=" + term.voted_for + "\n";
}

std::optional<DLedgerTerm> decode_dledger_term(std::string_view text) {
  const auto term = line_number(text, "currTerm");
  const auto voted_for = line_value(text, "voteLeader");
  if (!term || *term < 0 || !voted_for) return std::nullopt;
  return DLedgerTerm{*term, std::string(*voted_for)};
}

std::string encode_dledger_checkpoint(DLedgerCheckpoint checkpoint) {
  return "endIndex=" + std::to_string(checkpoint.last) +
         "\ncommittedIndex=" + std::to_string(checkpoint.committed) + "\n";
}

std::optional<DLedgerCheckpoint> decode_dledger_checkpoint(std::string_view text) {
  const auto last = line_number(text, "endIndex");
  const auto committed = line_number(text, "committedIndex");
  if (!last || !committed) return std::nullopt;
  return DLedgerCheckpoint{*last, *committed};
}

}  // namespace drydock
