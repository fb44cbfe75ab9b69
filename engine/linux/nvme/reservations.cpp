#include "engine/linux/nvme/reservations.hpp"

#include "engine/linux/nvme/commands.hpp"
#include "engine/runtime/sync.hpp"
#include "engine/types/present.hpp"

namespace drydock::on_linux {
namespace {

constexpr Duration kNoticePollInterval = Duration::ms(100);
constexpr std::uint16_t kHostIdentifierNotInitialized = 0x027;

struct Connection {
  NvmeNamespace device;
  HostIdentifier host;
};
using SharedConnection = std::shared_ptr<const Connection>;

Result<HostIdentifier> pcie_host_identifier(const NvmeNamespace& device) {
  const Result<void> supported = device.require_reservations();
  if (!supported) return supported.error();
  Result<HostIdentifier> host = device.host_identifier();
  if (host && *host == HostIdentifier())
    return Error::from_nvme(ErrorCode::not_supported, kHostIdentifierNotInitialized);
  return host;
}

Result<SharedConnection> connect_to(const DeviceId& id) {
  const std::expected<NvmeDevice, DeviceProblem> found = find_device(id);
  if (!found) return found.error().code;
  Result<NvmeNamespace> device = NvmeNamespace::open(*found);
  if (!device) return device.error();
  const std::optional<HostIdentifier>& known = found->id.host_identifier;
  const Result<HostIdentifier> host = known ? *known : pcie_host_identifier(*device);
  if (!host) return host.error();
  return std::make_shared<const Connection>(Connection{std::move(*device), *host});
}

class NvmeReservations final : public Reservations {
  using Register = NvmeNamespace::Register;
  using Acquire = NvmeNamespace::Acquire;
  using Release = NvmeNamespace::Release;

 public:
  NvmeReservations(Operations& operations, const Clock& clock, DeviceId id,
                   SharedConnection connection)
      : operations_(operations),
        clock_(clock),
        id_(std::move(id)),
        connection_(std::move(connection)) {}

  HostIdentifier host_identifier() const override { return connection_->host; }
  Task<Result<void>> register_key(Worker& worker, ReservationKey key,
                                  PersistThroughPowerLoss persist) override {
    return send(worker, Register::add, ReservationKey(), key, persist);
  }
  Task<Result<void>> replace_key(Worker& worker, ReservationKey current,
                                 ReservationKey next) override {
    return send(worker, Register::replace, current, next, PersistThroughPowerLoss::keep);
  }
  Task<Result<void>> unregister(Worker& worker, ReservationKey key) override {
    return send(worker, Register::remove, key, ReservationKey(), PersistThroughPowerLoss::keep);
  }
  Task<Result<void>> acquire(Worker& worker, ReservationKey key, ReservationType type) override {
    return send(worker, Acquire::acquire, key, ReservationKey(), type);
  }
  Task<Result<void>> preempt(Worker& worker, ReservationKey key, ReservationKey victim,
                             ReservationType type) override {
    return send(worker, Acquire::preempt, key, victim, type);
  }
  Task<Result<void>> preempt_and_abort(Worker& worker, ReservationKey key, ReservationKey victim,
                                       ReservationType type) override {
    return send(worker, Acquire::preempt_and_abort, key, victim, type);
  }
  Task<Result<void>> release(Worker& worker, ReservationKey key, ReservationType type) override {
    return send(worker, Release::release, key, type);
  }
  Task<Result<void>> clear(Worker& worker, ReservationKey key) override {
    return send(worker, Release::clear, key, ReservationType::none);
  }
  Task<Result<ReservationReport>> report(Worker& worker) override {
    return run<ReservationReport>(worker, &NvmeNamespace::report);
  }
  Task<Result<CountedNotice>> next_notice(Worker& worker) override {
    const Command<std::optional<CountedNotice>> take = &NvmeNamespace::take_notice;
    while (true) {
      Result<std::optional<CountedNotice>> notice = co_await run(worker, take);
      if (!notice) co_return notice.error();
      if (*notice) co_return present(*notice);
      Result<void> slept = co_await sleep_for(clock_, kNoticePollInterval);
      if (!slept) co_return slept.error();
    }
  }
  Task<Result<void>> mask_notices(Worker& worker, ReservationNoticeMask mask) override {
    return run<void>(worker,
                     [mask](const NvmeNamespace& device) { return device.mask_notices(mask); });
  }

 private:
  template <class T>
  using Command = std::function<Result<T>(const NvmeNamespace&)>;

  template <class... Fields>
  Task<Result<void>> send(Worker& worker, Fields... fields) {
    return run<void>(worker,
                     [fields...](const NvmeNamespace& device) { return device.send(fields...); });
  }

  // A command that fails with device_gone was not carried out, so it is safe to repeat it.
  template <class T>
  Task<Result<T>> run(Worker& worker, Command<T> command) {
    const auto used = std::make_shared<SharedConnection>(connection_);
    const std::function<Result<T>()> work = [used, id = id_,
                                             command = std::move(command)]() -> Result<T> {
      Result<T> result = command((*used)->device);
      if (result || result.error() != ErrorCode::device_gone) return result;
      const Result<SharedConnection> again = connect_to(id);
      if (!again) return result;
      *used = *again;
      return command((*used)->device);
    };
    auto call = std::make_shared<Call<Result<T>>>(work);
    co_await operations_.wait(worker, call, WaitPlace::device);
    connection_ = *used;
    co_return call->take();
  }

  Operations& operations_;
  const Clock& clock_;
  DeviceId id_;
  SharedConnection connection_;
};

}  // namespace

Result<std::unique_ptr<Reservations>> open_nvme_reservations(Operations& operations,
                                                             const Clock& clock, DeviceId id) {
  Result<SharedConnection> connection = connect_to(id);
  if (!connection) return connection.error();
  return std::make_unique<NvmeReservations>(operations, clock, std::move(id),
                                            std::move(*connection));
}

}  // namespace drydock::on_linux
