// NVMe commands through libnvme. Every call blocks until the device answers or the kernel gives up.
// An error keeps the NVMe status, or errno if the device gave none. The calls need CAP_SYS_ADMIN.
// Source: NVMe Base Specification 2.1, sections 7.5 to 7.8.
#pragma once

#include "engine/linux/descriptor.hpp"
#include "engine/linux/nvme/devices.hpp"
#include "engine/types/reservation_status.hpp"

namespace drydock::on_linux {

// These are bits of RESCAP.
inline constexpr std::uint8_t kOffersPersistence = 1;
inline constexpr std::uint8_t kOffersWriteExclusive = 2;

inline constexpr const char* kNoHostIdentifier =
    "has no host identifier; put a UUID that only this host has into /etc/nvme/hostid";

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
  // Returns the width of the widest host identifier that the controller accepts.
  Result<HostIdentifierBits> widest_identifier() const;
  // Reads Feature 81h. It is 0 on a PCIe controller that nobody has set since its last reset.
  Result<HostIdentifier> host_identifier() const;
  // Returns an identifier other than 0. A controller that has none gets `previous` if that is
  // given, or else the configured identifier. On a fabric, this sends no command.
  Result<HostIdentifier> ensure_host_identifier(
      std::optional<HostIdentifier> previous = std::nullopt) const;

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
  NvmeNamespace(OwnedDescriptor descriptor, const DeviceId& id)
      : descriptor_(std::move(descriptor)),
        id_(id.namespace_id),
        fabric_host_(id.host_identifier) {}

  Result<void> set_host_identifier(const HostIdentifier& identifier) const;

  OwnedDescriptor descriptor_;
  std::uint32_t id_;
  std::optional<HostIdentifier> fabric_host_;  // It is empty on PCIe.
};

// Converts what a libnvme call returned: 0, an NVMe status, or -1 with `error_number`.
Result<void> nvme_result(int returned, int error_number);

// Returns true if the error means that this host has no NVMe host identifier.
bool lacks_host_identifier(Error error);
// Returns the identifier in /etc/nvme/hostid, which is also what nvme-cli uses on a fabric.
std::optional<HostIdentifier> configured_host_identifier();
// Completes the sentence "DEVICE ..." for an error of a command, with a remedy.
std::string nvme_problem(Error error);

}  // namespace drydock::on_linux
