#include "engine/store/lineage.hpp"

#include <algorithm>

#include "engine/wire/big_endian.hpp"
#include "engine/wire/compression.hpp"

namespace drydock {
namespace {

constexpr std::size_t kLogEpochBytes = 16;
constexpr std::size_t kLineageCrcBytes = 4;

}  // namespace

Lineage with_new_epoch(Lineage lineage, std::uint64_t id, PhysicalOffset end_of_log) {
  if (lineage.empty()) return {LogEpoch{id, PhysicalOffset()}};
  while (lineage.back().start > end_of_log) lineage.pop_back();
  if (lineage.size() >= kLogEpochsMax) lineage.erase(lineage.begin() + 1);
  lineage.push_back({id, end_of_log});
  return lineage;
}

std::optional<PhysicalOffset> common_end(const Lineage& master, const Lineage& replica,
                                         PhysicalOffset replica_end) {
  if (replica.empty() || replica_end == PhysicalOffset()) return replica_end;
  PhysicalOffset end = replica_end;
  for (auto epoch = replica.rbegin(); epoch != replica.rend(); ++epoch) {
    const auto same = std::ranges::find(master, *epoch);
    if (same != master.end()) return same + 1 == master.end() ? end : std::min(end, same[1].start);
    end = std::min(end, epoch->start);
  }
  return std::nullopt;
}

SharedBytes encode_lineage(const Lineage& lineage) {
  SharedBytes bytes = SharedBytes::allocate(lineage.size() * kLogEpochBytes + kLineageCrcBytes);
  BigEndianWriter writer(bytes.writable());
  for (const LogEpoch& epoch : lineage) {
    writer.integer(epoch.id);
    writer.integer(epoch.start.value());
  }
  writer.integer(body_crc(bytes.span().first(writer.position())));
  return bytes;
}

std::optional<Lineage> decode_lineage(std::span<const std::byte> bytes) {
  const std::size_t count = bytes.size() / kLogEpochBytes;
  if (count == 0 || count > kLogEpochsMax || bytes.size() % kLogEpochBytes != kLineageCrcBytes) {
    return std::nullopt;
  }
  BigEndianReader reader(bytes);
  Lineage lineage(count);
  for (LogEpoch& epoch : lineage) {
    epoch.id = reader.integer<std::uint64_t>();
    epoch.start = PhysicalOffset(reader.integer<std::int64_t>());
  }
  const std::uint32_t crc = body_crc(bytes.first(reader.position()));
  const bool ordered = lineage.front().start == PhysicalOffset() &&
                       std::ranges::is_sorted(lineage, {}, &LogEpoch::start);
  if (reader.integer<std::uint32_t>() != crc || !ordered) return std::nullopt;
  return lineage;
}

}  // namespace drydock
