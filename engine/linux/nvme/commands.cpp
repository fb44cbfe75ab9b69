#include "engine/linux/nvme/commands.hpp"

#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <libnvme.h>

#include <cstring>

#include "engine/linux/errors.hpp"

namespace drydock::on_linux {
namespace {

// Preempt and Abort waits for the victim's commands. With the default timeout, the kernel would
// reset this host's controller at about the time at which the victim's own commands time out.
constexpr std::uint32_t kAbortTimeoutMs = 600'000;
// The length of a report with the highest possible number of registrants.
constexpr std::size_t kReportBytesMax = std::size_t{64} << 16;

// Call this on the value of a libnvme call, before anything else changes errno.
Result<void> completed(int returned) { return nvme_result(returned, errno); }

bool has_status(const Result<void>& result, std::uint16_t status) {
  return !result && result.error().origin() == StatusOrigin::nvme &&
         result.error().status() == status;
}

template <class Entry>
Registrant registrant_at(const std::byte* bytes) {
  Entry entry;
  std::memcpy(&entry, bytes, sizeof(entry));
  Registrant registrant{.key = {le64toh(entry.rkey)}, .holds = (entry.rcsts & 1) != 0};
  std::memcpy(registrant.host_identifier.data(), &entry.hostid, sizeof(entry.hostid));
  return registrant;
}

}  // namespace

Result<void> nvme_result(int returned, int error_number) {
  if (returned == 0) return {};
  // The kernel returns EINTR for a command that it has cancelled after a timeout or a reset.
  if (returned < 0 && error_number == EINTR)
    return Error::from_errno(ErrorCode::outcome_unknown, EINTR);
  if (returned < 0) return file_error(error_number);
  const auto status = static_cast<std::uint16_t>(returned & 0x7ff);  // Drops CRD, More and DNR.
  switch (status) {
    case NVME_SC_RESERVATION_CONFLICT:
      return Error::from_nvme(ErrorCode::reservation_conflict, status);
    case NVME_SC_INVALID_FIELD: return Error::from_nvme(ErrorCode::invalid_argument, status);
    case NVME_SC_INVALID_OPCODE: return Error::from_nvme(ErrorCode::not_supported, status);
    case NVME_SC_INVALID_NS: return Error::from_nvme(ErrorCode::device_gone, status);
    case NVME_SC_ABORT_REQ:
    case NVME_SC_ABORT_QUEUE:
    case NVME_SC_CMD_ABORTED_PREMEPT:
    case NVME_SC_CMD_INTERRUPTED: return Error::from_nvme(ErrorCode::outcome_unknown, status);
    default:
      return Error::from_nvme(
          status >> 8 == NVME_SCT_PATH ? ErrorCode::outcome_unknown : ErrorCode::io_error, status);
  }
}

Result<ReservationReport> decode_reservation_status(std::span<const std::byte> bytes,
                                                    HostIdentifierBits format) {
  const bool extended = format == HostIdentifierBits::bits_128;
  // The header is as long as an entry.
  const std::size_t unit =
      extended ? sizeof(nvme_registered_ctrl_ext) : sizeof(nvme_registered_ctrl);
  if (bytes.size() < unit) return ErrorCode::no_space;
  const auto byte = [bytes](std::size_t at) { return std::to_integer<std::uint32_t>(bytes[at]); };
  const std::size_t count = byte(5) | byte(6) << 8;
  if (bytes.size() < unit * (1 + count)) return ErrorCode::no_space;
  if (byte(4) > NVME_RESERVATION_RTYPE_EAAR) return ErrorCode::io_error;
  ReservationReport report{.generation = byte(0) | byte(1) << 8 | byte(2) << 16 | byte(3) << 24,
                           .type = static_cast<ReservationType>(byte(4)),
                           .persists_through_power_loss = byte(9) != 0};
  for (std::size_t i = 1; i <= count; ++i) {
    const std::byte* const entry = &bytes[unit * i];
    report.registrants.push_back(extended ? registrant_at<nvme_registered_ctrl_ext>(entry)
                                          : registrant_at<nvme_registered_ctrl>(entry));
  }
  return report;
}

Result<NvmeNamespace> NvmeNamespace::open(const NvmeDevice& device) {
  OwnedDescriptor descriptor(::open(device.namespace_path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!descriptor) return file_error(errno);
  return NvmeNamespace(std::move(descriptor), device.id.namespace_id);
}

Result<std::uint8_t> NvmeNamespace::reservation_capabilities() const {
  nvme_id_ns data{};
  const Result<void> done = completed(nvme_identify_ns(descriptor_.get(), id_, &data));
  if (!done) return done.error();
  return data.rescap;
}

Result<HostIdentifier> NvmeNamespace::host_identifier() const {
  HostIdentifier identifier{};
  const auto get = [&](std::uint32_t bytes) {
    return completed(nvme_get_features_host_id(descriptor_.get(), NVME_GET_FEATURES_SEL_CURRENT,
                                               bytes == 16, bytes, identifier.data()));
  };
  Result<void> done = get(16);
  if (has_status(done, NVME_SC_INVALID_FIELD) || has_status(done, NVME_SC_HOSTID_FORMAT))
    done = get(8);
  if (!done) return done.error();
  return identifier;
}

Result<void> NvmeNamespace::send(Register action, ReservationKey current, ReservationKey next,
                                 PersistThroughPowerLoss persist) const {
  nvme_resv_register_args arguments{.crkey = current.value,
                                    .nrkey = next.value,
                                    .args_size = sizeof(arguments),
                                    .fd = descriptor_.get(),
                                    .nsid = id_,
                                    .rrega = static_cast<nvme_resv_rrega>(action),
                                    .cptpl = static_cast<nvme_resv_cptpl>(persist)};
  return completed(nvme_resv_register(&arguments));
}

Result<void> NvmeNamespace::send(Acquire action, ReservationKey current, ReservationKey victim,
                                 ReservationType type) const {
  nvme_resv_acquire_args arguments{
      .crkey = current.value,
      .nrkey = victim.value,
      .args_size = sizeof(arguments),
      .fd = descriptor_.get(),
      .timeout = action == Acquire::preempt_and_abort ? kAbortTimeoutMs : 0,
      .nsid = id_,
      .rtype = static_cast<nvme_resv_rtype>(type),
      .racqa = static_cast<nvme_resv_racqa>(action)};
  return completed(nvme_resv_acquire(&arguments));
}

Result<void> NvmeNamespace::send(Release action, ReservationKey current,
                                 ReservationType type) const {
  nvme_resv_release_args arguments{.crkey = current.value,
                                   .args_size = sizeof(arguments),
                                   .fd = descriptor_.get(),
                                   .nsid = id_,
                                   .rtype = static_cast<nvme_resv_rtype>(type),
                                   .rrela = static_cast<nvme_resv_rrela>(action)};
  return completed(nvme_resv_release(&arguments));
}

Result<ReservationReport> NvmeNamespace::report() const {
  bool extended = true;
  for (std::size_t length = 4096; length <= kReportBytesMax;) {
    std::vector<std::byte> bytes(length);
    nvme_resv_report_args arguments{.report = reinterpret_cast<nvme_resv_status*>(bytes.data()),
                                    .args_size = sizeof(arguments),
                                    .fd = descriptor_.get(),
                                    .nsid = id_,
                                    .len = static_cast<std::uint32_t>(length),
                                    .eds = extended};
    const Result<void> done = completed(nvme_resv_report(&arguments));
    if (has_status(done, NVME_SC_HOSTID_FORMAT) && std::exchange(extended, false)) continue;
    if (!done) return done.error();
    Result<ReservationReport> report = decode_reservation_status(
        bytes, extended ? HostIdentifierBits::bits_128 : HostIdentifierBits::bits_64);
    if (report || report.error() != ErrorCode::no_space) return report;
    length *= 2;
  }
  return ErrorCode::io_error;
}

Result<void> NvmeNamespace::require_reservations() const {
  const Result<std::uint8_t> capabilities = reservation_capabilities();
  if (!capabilities) return capabilities.error();
  return nvme_result(*capabilities == 0 ? NVME_SC_INVALID_OPCODE : 0, 0);
}

Result<std::optional<CountedNotice>> NvmeNamespace::take_notice() const {
  const Result<void> supported = require_reservations();
  if (!supported) return supported.error();
  nvme_resv_notification_log log{};
  do {
    const Result<void> done = completed(nvme_get_log_reservation(descriptor_.get(), false, &log));
    if (!done) return done.error();
    const bool known = log.rnlpt >= NVME_RESV_NOTIFY_RNLPT_REGISTRATION_PREEMPTED &&
                       log.rnlpt <= NVME_RESV_NOTIFY_RNLPT_RESERVATION_PREEMPTED;
    if (known && le32toh(log.nsid) == id_) {
      return std::optional(
          CountedNotice{le64toh(log.lpc), static_cast<ReservationNotice>(log.rnlpt)});
    }
  } while (log.nalp > 0);
  return std::optional<CountedNotice>();
}

// libnvme 1.3's nvme_set_features_resv_mask sends no namespace, which devices refuse.
Result<void> NvmeNamespace::mask_notices(ReservationNoticeMask mask) const {
  const Result<void> supported = require_reservations();
  if (!supported) return supported;
  nvme_set_features_args arguments{.args_size = sizeof(arguments),
                                   .fd = descriptor_.get(),
                                   .nsid = id_,
                                   .cdw11 = (mask.registration_preempted ? 2U : 0U) |
                                            (mask.reservation_released ? 4U : 0U) |
                                            (mask.reservation_preempted ? 8U : 0U),
                                   .fid = NVME_FEAT_FID_RESV_MASK};
  return completed(nvme_set_features(&arguments));
}

}  // namespace drydock::on_linux
