// Reads the answer to a Reservation Report, for real and simulated devices alike.
// Source: NVMe Base Specification 2.1, section 7.8.
#pragma once

#include <optional>
#include <span>

#include "engine/types/reservations.hpp"
#include "engine/types/result.hpp"

namespace drydock {

// The width decides the format of a report. 64 bits fill the first half of a HostIdentifier.
enum class HostIdentifierBits : std::uint8_t { bits_64, bits_128 };

// Returns one registrant for each host, even if the device lists each of the host's controllers.
// Errors: no_space if the bytes do not hold every entry; io_error for an unknown reservation type.
Result<ReservationReport> decode_reservation_status(std::span<const std::byte> bytes,
                                                    HostIdentifierBits format);

// Returns true if a device may have refused a command because of the width of a host identifier.
bool refuses_width(Error error);

// Chooses the format and length of each command, until one of them has returned a whole report.
class ReportQuery {
 public:
  // `widest` comes from CTRATT bit 0. A device without that bit may ignore the format of a request.
  explicit ReportQuery(HostIdentifierBits widest) : format_(widest) {}

  bool extended() const { return format_ == HostIdentifierBits::bits_128; }
  std::size_t length() const { return length_; }
  // These take the answer to a command. They return nothing if another command is needed.
  std::optional<Result<ReservationReport>> take(std::span<const std::byte> bytes);
  std::optional<Result<ReservationReport>> take(Error error);

 private:
  HostIdentifierBits format_;
  std::size_t length_ = 4096;
};

}  // namespace drydock
