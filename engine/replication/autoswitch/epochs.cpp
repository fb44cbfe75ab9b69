#include "engine/replication/autoswitch/epochs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "engine/wire/compression.hpp"
#include "engine/wire/remoting_command.hpp"

namespace drydock {
namespace {

// Removes the text up to the first `separator`, and returns it.
std::string_view take_until(std::string_view& text, char separator) {
  const std::string_view part = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(part.size() + 1, text.size()));
  return part;
}

PhysicalOffset end_of_entry(const Epochs& epochs, std::size_t index, PhysicalOffset log_end) {
  return index + 1 < epochs.size() ? std::min(epochs[index + 1].start, log_end) : log_end;
}

}  // namespace

bool is_ordered(const Epochs& epochs) {
  EpochEntry previous{-1, PhysicalOffset()};
  for (const EpochEntry& entry : epochs) {
    if (entry.epoch <= previous.epoch || entry.start < previous.start) return false;
    previous = entry;
  }
  return true;
}

std::int32_t last_epoch(const Epochs& epochs) { return epochs.empty() ? -1 : epochs.back().epoch; }

std::optional<std::size_t> entry_at(const Epochs& epochs, PhysicalOffset offset) {
  const auto after = std::ranges::upper_bound(epochs, offset, {}, &EpochEntry::start);
  if (after == epochs.begin()) return std::nullopt;
  return static_cast<std::size_t>(after - epochs.begin()) - 1;
}

bool append_if_later(Epochs& epochs, EpochEntry entry) {
  const bool later =
      epochs.empty() || (entry.epoch > epochs.back().epoch && entry.start > epochs.back().start);
  if (later) epochs.push_back(entry);
  return later;
}

void truncate_epochs(Epochs& epochs, PhysicalOffset offset) {
  std::erase_if(epochs, [offset](const EpochEntry& entry) { return entry.start >= offset; });
}

std::optional<PhysicalOffset> consistent_point(const Epochs& own, PhysicalOffset own_end,
                                               const Epochs& master, PhysicalOffset master_end) {
  for (std::size_t i = own.size(); i-- > 0;) {
    const auto same = std::ranges::find(master, own[i]);
    if (same == master.end()) continue;
    const auto index = static_cast<std::size_t>(same - master.begin());
    return std::min(end_of_entry(own, i, own_end), end_of_entry(master, index, master_end));
  }
  return std::nullopt;
}

std::string encode_epoch_file(const Epochs& epochs) {
  std::string lines;
  for (const EpochEntry& entry : epochs) {
    lines += fmt::format("{}-{}\n", entry.epoch, entry.start.value());
  }
  return fmt::format("{}\n{}\n{}", epochs.size(), body_crc(as_byte_span(lines)), lines);
}

std::optional<Epochs> decode_epoch_file(std::string_view text) {
  const auto count = parse_decimal<std::size_t>(take_until(text, '\n'));
  const auto crc = parse_decimal<std::uint32_t>(take_until(text, '\n'));
  if (!count || !crc || (*crc != 0 && *crc != body_crc(as_byte_span(text)))) return std::nullopt;
  Epochs epochs;
  while (!text.empty() && epochs.size() < kEpochsMax) {
    std::string_view line = take_until(text, '\n');
    const auto epoch = parse_decimal<std::int32_t>(take_until(line, '-'));
    const auto start = parse_decimal<std::int64_t>(line);
    if (!epoch || !start) return std::nullopt;
    epochs.push_back({*epoch, PhysicalOffset(*start)});
  }
  if (epochs.size() != *count || !is_ordered(epochs)) return std::nullopt;
  return epochs;
}

std::string encode_identity(const ReplicaIdentity& identity) {
  const std::string text =
      fmt::format("{}#{}#{}", identity.cluster_name, identity.broker_name, identity.id);
  return identity.check_code.empty() ? text : text + "#" + identity.check_code;
}

std::optional<ReplicaIdentity> decode_identity(std::string_view text) {
  ReplicaIdentity identity;
  identity.cluster_name = take_until(text, '#');
  identity.broker_name = take_until(text, '#');
  identity.id = parse_decimal<std::int64_t>(take_until(text, '#')).value_or(0);
  identity.check_code = text;
  if (identity.id <= 0) return std::nullopt;
  return identity;
}

}  // namespace drydock
