#include "sim/disk/reservation_report.hpp"

#include <algorithm>

namespace drydock::sim {
namespace {

constexpr std::size_t kExtendedBytes = 64;  // Of the header and of each entry.
constexpr std::size_t kRegularBytes = 24;
// Of a controller that the device knows but does not name: nvmet never names one.
constexpr std::uint64_t kUnnamedController = 0xffff;

void put(std::span<std::byte> into, std::size_t at, std::uint64_t value, std::size_t bytes) {
  for (std::size_t i = 0; i < bytes; ++i) into[at + i] = static_cast<std::byte>(value >> (8 * i));
}

void put_identifier(std::span<std::byte> into, std::size_t at, const HostIdentifier& identifier,
                    std::size_t bytes) {
  for (std::size_t i = 0; i < bytes; ++i) into[at + i] = static_cast<std::byte>(identifier[i]);
}

void put_header(std::span<std::byte> into, const ReservationReport& report, std::size_t entries) {
  put(into, 0, report.generation, 4);
  put(into, 4, static_cast<std::uint64_t>(report.type), 1);
  put(into, 5, entries, 2);
  put(into, 9, report.persists_through_power_loss ? 1 : 0, 1);
}

void put_entry(std::span<std::byte> into, const Registrant& registrant, ReportFormat format) {
  put(into, 0, kUnnamedController, 2);
  put(into, 2, registrant.holds ? 1 : 0, 1);
  if (format == ReportFormat::extended) {
    put(into, 8, registrant.key.value, 8);
    put_identifier(into, 16, registrant.host_identifier, 16);
  } else {
    put_identifier(into, 8, registrant.host_identifier, 8);
    put(into, 16, registrant.key.value, 8);
  }
}

}  // namespace

ReportBytes encode_report(const ReservationReport& report, const ReportRequest& request,
                          const ReservationOptions& options) {
  const bool extended = options.host_identifiers == HostIdentifiers::wide;
  const ReportFormat format = extended ? ReportFormat::extended : ReportFormat::regular;
  if (request.format != format && options.host_identifiers != HostIdentifiers::only_short) {
    return {.status = extended ? NvmeStatus::host_identifier_inconsistent_format
                               : NvmeStatus::invalid_field,
            .bytes{}};
  }
  const bool refuses_short = options.short_report != NvmeStatus::success;
  if (refuses_short && request.length < kExtendedBytes) {
    return {.status = options.short_report, .bytes{}};
  }
  const std::size_t unit = extended ? kExtendedBytes : kRegularBytes;
  const std::size_t entries = report.registrants.size() * options.entries_per_host;
  std::vector<std::byte> bytes(unit * (1 + entries));
  const std::span<std::byte> all(bytes);
  put_header(all, report, entries);
  for (std::size_t i = 0; i < entries; ++i) {
    put_entry(all.subspan(unit * (i + 1), unit), report.registrants[i / options.entries_per_host],
              format);
  }
  bytes.resize(std::min(bytes.size(), request.length));
  return {.status = NvmeStatus::success, .bytes = std::move(bytes)};
}

}  // namespace drydock::sim
