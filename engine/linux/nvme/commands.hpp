// NVMe commands through libnvme. Every call blocks until the device answers or the kernel gives up.
// An error keeps the NVMe status, or errno if the device gave none. The calls need CAP_SYS_ADMIN.
// Source: NVMe Base Specification 2.1, sections 7.5 to 7.8.
#pragma once

#include <span>

#include "engine/linux/descriptor.hpp"
#include "engine/linux/nvme/devices.hpp"

namespace drydock::on_linux {

// An open namespace. Several threads may send commands at the same time.
class NvmeNamespace {
 public:
  // The values are those of the fields RREGA, RACQA and RRELA.
  enum class Register : std::uint8_t { add, remove, replace };
  enum class Acquire : std::uint8_t { acquire, preempt, preempt_and_abort };
  enum class Release : std::uint8_t { release, clear };

  // Opens the namespace that contains the device. It sends no command.
  static Result<NvmeNamespace> open(const NvmeDevice& device);

  // Returns RESCAP: bit 0 for persistence through power loss, and bit n for reservation type n. It
  // is zero for a namespace without reservations.
  Result<std::uint8_t> reservation_capabilities() const;
  // Returns the error Invalid Opcode for a namespace without reservations.
  Result<void> require_reservations() const;
  // Reads Feature 81h. A 64-bit identifier fills the first half.
  Result<HostIdentifier> host_identifier() const;

  Result<void> send(Register action, ReservationKey current, ReservationKey next,
                    PersistThroughPowerLoss persist) const;
  Result<void> send(Acquire action, ReservationKey current, ReservationKey victim,
                    ReservationType type) const;
  Result<void> send(Release action, ReservationKey current, ReservationType type) const;
  Result<ReservationReport> report() const;
  // Removes the oldest notice about this namespace from the controller's log, if there is one.
  // Notices about the controller's other namespaces are discarded.
  Result<std::optional<CountedNotice>> take_notice() const;
  Result<void> mask_notices(ReservationNoticeMask mask) const;

 private:
  NvmeNamespace(OwnedDescriptor descriptor, std::uint32_t id)
      : descriptor_(std::move(descriptor)), id_(id) {}

  OwnedDescriptor descriptor_;
  std::uint32_t id_;
};

// Converts what a libnvme call returned: 0, an NVMe status, or -1 with `error_number`.
Result<void> nvme_result(int returned, int error_number);

enum class HostIdentifierBits : std::uint8_t { bits_64, bits_128 };
// Reads the data of a Reservation Report. Errors: no_space if the bytes do not hold every
// registrant; io_error for an unknown reservation type.
Result<ReservationReport> decode_reservation_status(std::span<const std::byte> bytes,
                                                    HostIdentifierBits format);

}  // namespace drydock::on_linux
