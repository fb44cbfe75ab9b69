#include "engine/types/reservation_status.hpp"

#include <algorithm>
#include <cstring>

namespace drydock {
namespace {

std::uint64_t little_endian_at(std::span<const std::byte> bytes, std::size_t at,
                               std::size_t count) {
  std::uint64_t value = 0;
  while (count > 0) value = value << 8 | std::to_integer<std::uint64_t>(bytes[at + --count]);
  return value;
}

// Controllers with the identifier 0 are separate hosts.
void merge_registrant(const Registrant& entry, std::vector<Registrant>& registrants) {
  const auto same = std::ranges::find_if(registrants, [&entry](const Registrant& known) {
    return known.host_identifier == entry.host_identifier && known.key == entry.key;
  });
  if (same == registrants.end() || entry.host_identifier == HostIdentifier())
    return registrants.push_back(entry);
  same->holds = same->holds || entry.holds;
}

}  // namespace

Result<ReservationReport> decode_reservation_status(std::span<const std::byte> bytes,
                                                    HostIdentifierBits format) {
  const bool extended = format == HostIdentifierBits::bits_128;
  const std::size_t entry_bytes = extended ? 64 : 24;  // The header has the same length.
  if (bytes.size() < entry_bytes) return ErrorCode::no_space;
  const std::size_t count = little_endian_at(bytes, 5, 2);
  if (bytes.size() < entry_bytes * (1 + count)) return ErrorCode::no_space;
  ReservationReport report{.generation = static_cast<std::uint32_t>(little_endian_at(bytes, 0, 4)),
                           .type = static_cast<ReservationType>(bytes[4]),
                           .persists_through_power_loss = bytes[9] != std::byte{0}};
  if (report.type > ReservationType::exclusive_access_all) return ErrorCode::io_error;
  for (std::size_t i = 1; i <= count; ++i) {
    const std::span<const std::byte> entry = bytes.subspan(entry_bytes * i);
    Registrant registrant{.key = {little_endian_at(entry, extended ? 8 : 16, 8)},
                          .holds = (little_endian_at(entry, 2, 1) & 1) != 0};
    std::memcpy(registrant.host_identifier.data(), &entry[extended ? 16 : 8], extended ? 16 : 8);
    merge_registrant(registrant, report.registrants);
  }
  return report;
}

bool refuses_width(Error error) {
  constexpr int kInconsistentFormat = 0x18;
  return error.origin() == StatusOrigin::nvme &&
         (error == ErrorCode::invalid_argument || error.status() == kInconsistentFormat);
}

std::optional<Result<ReservationReport>> ReportQuery::take(std::span<const std::byte> bytes) {
  constexpr std::size_t kLongestReport = std::size_t{64} << 16;
  Result<ReservationReport> report = decode_reservation_status(bytes, format_);
  if (report || report.error() != ErrorCode::no_space || length_ >= kLongestReport) return report;
  length_ *= 2;
  return std::nullopt;
}

std::optional<Result<ReservationReport>> ReportQuery::take(Error error) {
  if (!extended() || !refuses_width(error)) return Result<ReservationReport>(error);
  format_ = HostIdentifierBits::bits_64;
  return std::nullopt;
}

}  // namespace drydock
