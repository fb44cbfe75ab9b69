#include "engine/store/lineage.hpp"

#include <algorithm>

#include "engine/wire/big_endian.hpp"
#include "engine/wire/compression.hpp"

namespace drydock {
namespace {

constexpr std::size_t kLogEpochBytes = 24;
constexpr std::size_t kLineageCrcBytes = 4;

// Returns the last epoch of the master that the replica has too, or `master.end()`, and how far the
// replica's log goes within that epoch.
std::pair<Lineage::const_iterator, PhysicalOffset> last_common_epoch(const Lineage& master,
                                                                     const Lineage& replica,
                                                                     PhysicalOffset end) {
  for (auto epoch = replica.rbegin(); epoch != replica.rend(); ++epoch) {
    const auto same = std::ranges::find(master, *epoch);
    if (same != master.end()) return {same, end};
    end = std::min(end, epoch->start);
  }
  return {master.end(), end};
}

}  // namespace

Lineage with_new_epoch(Lineage lineage, LogEpoch epoch) {
  if (lineage.empty()) epoch.start = PhysicalOffset();
  while (!lineage.empty() && lineage.back().start > epoch.start) lineage.pop_back();
  if (lineage.size() >= kLogEpochsMax) lineage.erase(lineage.begin() + 1);
  lineage.push_back(epoch);
  return lineage;
}

std::optional<PhysicalOffset> common_end(const Lineage& master, const Lineage& replica,
                                         PhysicalOffset replica_end) {
  if (replica.empty() || replica_end == PhysicalOffset()) return replica_end;
  const auto [same, end] = last_common_epoch(master, replica, replica_end);
  if (same == master.end()) return std::nullopt;
  return same + 1 == master.end() ? end : std::min(end, same[1].start);
}

bool lost_flushed_data(const Lineage& master, const Lineage& replica, PhysicalOffset records_end) {
  const auto [same, end] = last_common_epoch(master, replica, records_end);
  if (same == master.end() || same + 1 == master.end()) return false;
  const LogEpoch& next = same[1];
  if (next.flushing_master == 0) return false;
  if (same->flushing_master == next.flushing_master && next.start < end) return true;
  // Damage in data that the master inherited also removes the master's own epochs from its list.
  const auto later = std::ranges::find(replica, *same) + 1;
  return next.start < records_end && std::any_of(
                                         later, replica.end(),
                                         [&](const LogEpoch& epoch) {
                                           return epoch.flushing_master == next.flushing_master &&
                                                  epoch.start > next.start;
                                         });
}

SharedBytes encode_lineage(const Lineage& lineage) {
  SharedBytes bytes = SharedBytes::allocate(lineage.size() * kLogEpochBytes + kLineageCrcBytes);
  BigEndianWriter writer(bytes.writable());
  for (const LogEpoch& epoch : lineage) {
    writer.integer(epoch.id);
    writer.integer(epoch.start.value());
    writer.integer(epoch.flushing_master);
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
    epoch.flushing_master = reader.integer<std::uint64_t>();
  }
  const std::uint32_t crc = body_crc(bytes.first(reader.position()));
  const bool ordered = lineage.front().start == PhysicalOffset() &&
                       std::ranges::is_sorted(lineage, {}, &LogEpoch::start);
  if (reader.integer<std::uint32_t>() != crc || !ordered) return std::nullopt;
  return lineage;
}

}  // namespace drydock
