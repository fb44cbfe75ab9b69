#include "engine/linux/nvme/commands.hpp"

#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <libnvme.h>

#include <algorithm>
#include <fstream>

#include "engine/linux/errors.hpp"

namespace drydock::on_linux {
namespace {

// Preempt and Abort waits for the victim's commands. With the default timeout, the kernel would
// reset this host's controller at about the time at which the victim's own commands time out.
constexpr std::uint32_t kAbortTimeoutMs = 600'000;
constexpr std::uint16_t kHostIdentifierNotInitialized = 0x027;

// Some drives write outside of a buffer that does not start at a page boundary.
// Source: libnvme commits 68c6ffb1 and 3bf6e153.
template <class Data>
struct alignas(4096) PageAligned {
  Data data{};
};

// Call this on the value of a libnvme call, before anything else changes errno.
Result<void> completed(int returned) { return nvme_result(returned, errno); }

// Sends a command for a 128-bit identifier if `wide` is true and the device accepts that, or else
// for a 64-bit one. `command` takes the number of bytes.
template <class Command>
Result<void> in_either_width(bool wide, Command command) {
  const Result<void> done = completed(command(wide ? 16 : 8));
  return !done && wide && refuses_width(done.error()) ? completed(command(8)) : done;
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

bool lacks_host_identifier(Error error) {
  return error.origin() == StatusOrigin::nvme && error.status() == kHostIdentifierNotInitialized;
}

std::optional<HostIdentifier> configured_host_identifier() {
  std::string text;
  std::ifstream("/etc/nvme/hostid") >> text;
  return host_identifier_from(text);
}

std::string nvme_problem(Error error) {
  if (lacks_host_identifier(error)) return kNoHostIdentifier;
  if (error == ErrorCode::permission_denied) return "needs CAP_SYS_ADMIN; run this as root";
  return "does not answer NVMe commands (" + std::string(name_of(error.code())) +
         "); check its connection";
}

Result<NvmeNamespace> NvmeNamespace::open(const NvmeDevice& device) {
  OwnedDescriptor descriptor(::open(device.namespace_path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!descriptor) return file_error(errno);
  return NvmeNamespace(std::move(descriptor), device.id);
}

Result<std::uint8_t> NvmeNamespace::reservation_capabilities() const {
  PageAligned<nvme_id_ns> page;
  const Result<void> done = completed(nvme_identify_ns(descriptor_.get(), id_, &page.data));
  if (!done) return done.error();
  return page.data.rescap;
}

Result<HostIdentifierBits> NvmeNamespace::widest_identifier() const {
  if (fabric_host_) return HostIdentifierBits::bits_128;
  PageAligned<nvme_id_ctrl> page;
  const Result<void> done = completed(nvme_identify_ctrl(descriptor_.get(), &page.data));
  if (!done) return done.error();
  const bool wide = (le32toh(page.data.ctratt) & NVME_CTRL_CTRATT_128_ID) != 0;
  return wide ? HostIdentifierBits::bits_128 : HostIdentifierBits::bits_64;
}

Result<HostIdentifier> NvmeNamespace::host_identifier() const {
  const Result<HostIdentifierBits> widest = widest_identifier();
  if (!widest) return widest.error();
  PageAligned<HostIdentifier> page;
  const Result<void> done =
      in_either_width(*widest == HostIdentifierBits::bits_128, [&](std::uint32_t bytes) {
        page = {};
        return nvme_get_features_host_id(descriptor_.get(), NVME_GET_FEATURES_SEL_CURRENT,
                                         bytes == 16, bytes, page.data.data());
      });
  if (!done) return done.error();
  return page.data;
}

Result<void> NvmeNamespace::set_host_identifier(const HostIdentifier& identifier) const {
  const Result<HostIdentifierBits> widest = widest_identifier();
  if (!widest) return widest.error();
  const bool is_short = std::count(identifier.begin() + 8, identifier.end(), 0) == 8;
  PageAligned<HostIdentifier> page{identifier};
  return in_either_width(*widest == HostIdentifierBits::bits_128 && !is_short,
                         [&](std::uint32_t bytes) {
                           nvme_set_features_args arguments{.data = page.data.data(),
                                                            .args_size = sizeof(arguments),
                                                            .fd = descriptor_.get(),
                                                            .cdw11 = bytes == 16 ? 1U : 0U,
                                                            .data_len = bytes,
                                                            .fid = NVME_FEAT_FID_HOST_ID};
                           return nvme_set_features(&arguments);
                         });
}

Result<HostIdentifier> NvmeNamespace::ensure_host_identifier(
    std::optional<HostIdentifier> previous) const {
  if (fabric_host_) return *fabric_host_;
  const auto is_unset = [](const Result<HostIdentifier>& host) {
    return host && *host == HostIdentifier();
  };
  Result<HostIdentifier> host = host_identifier();
  if (!is_unset(host)) return host;
  if (const auto wanted = previous ? previous : configured_host_identifier()) {
    // This fails if another process has just set the identifier, so the value is read in any case.
    const Result<void> done = set_host_identifier(*wanted);
    host = host_identifier();
    if (!is_unset(host)) return host;
    if (!done) return done.error();
  }
  return Error::from_nvme(ErrorCode::not_supported, kHostIdentifierNotInitialized);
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
  const Result<HostIdentifierBits> widest = widest_identifier();
  if (!widest) return widest.error();
  for (ReportQuery query(*widest);;) {
    using Page = PageAligned<std::array<std::byte, 4096>>;
    std::vector<Page> pages(query.length() / sizeof(Page));
    nvme_resv_report_args arguments{.report = reinterpret_cast<nvme_resv_status*>(pages.data()),
                                    .args_size = sizeof(arguments),
                                    .fd = descriptor_.get(),
                                    .nsid = id_,
                                    .len = static_cast<std::uint32_t>(query.length()),
                                    .eds = query.extended()};
    const Result<void> done = completed(nvme_resv_report(&arguments));
    auto report = done ? query.take(std::as_bytes(std::span(pages))) : query.take(done.error());
    if (report) return std::move(*report);
  }
}

Result<void> NvmeNamespace::require_reservations() const {
  const Result<std::uint8_t> capabilities = reservation_capabilities();
  if (!capabilities) return capabilities.error();
  return nvme_result(*capabilities == 0 ? NVME_SC_INVALID_OPCODE : 0, 0);
}

Result<std::optional<CountedNotice>> NvmeNamespace::take_notice() const {
  const Result<void> supported = require_reservations();
  if (!supported) return supported.error();
  PageAligned<nvme_resv_notification_log> page;
  nvme_resv_notification_log& log = page.data;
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
