#include "engine/linux/nvme/reservations.hpp"

#include "engine/linux/nvme/commands.hpp"
#include "engine/runtime/sync.hpp"
#include "engine/types/present.hpp"

namespace drydock::on_linux {
namespace {

constexpr Duration kNoticePollInterval = Duration::ms(100);

// A copy goes to the worker's thread with each command, and comes back with its result.
struct Connection {
  std::shared_ptr<const NvmeNamespace> device;
  std::optional<HostIdentifier> host;

  Result<void> open(const DeviceId& id) {
    const std::expected<NvmeDevice, DeviceProblem> found = find_device(id);
    if (!found) return found.error().code;
    Result<NvmeNamespace> opened = NvmeNamespace::open(*found);
    if (!opened) return opened.error();
    device = std::make_shared<const NvmeNamespace>(std::move(*opened));
    const Result<void> supported =
        found->id.host_identifier ? Result<void>() : device->require_reservations();
    return supported ? identify() : supported;
  }

  Result<void> identify() {
    const Result<HostIdentifier> current = device->ensure_host_identifier(host);
    if (!current) return current.error();
    host = *current;
    return {};
  }
};

class NvmeReservations final : public Reservations {
  using Register = NvmeNamespace::Register;
  using Acquire = NvmeNamespace::Acquire;
  using Release = NvmeNamespace::Release;

 public:
  NvmeReservations(Operations& operations, const Clock& clock, DeviceId id, Connection connection)
      : operations_(operations),
        clock_(clock),
        id_(std::move(id)),
        connection_(std::move(connection)) {}

  HostIdentifier host_identifier() const override { return present(connection_.host); }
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
    const auto used = std::make_shared<Connection>(connection_);
    const std::function<Result<T>()> work = [used, id = id_,
                                             command = std::move(command)]() -> Result<T> {
      const Result<void> identified = used->identify();
      Result<T> result = identified ? command(*used->device) : identified.error();
      if (result || result.error() != ErrorCode::device_gone || !used->open(id)) return result;
      return command(*used->device);
    };
    auto call = std::make_shared<Call<Result<T>>>(work);
    co_await operations_.wait(worker, call, WaitPlace::device);
    connection_ = *used;
    co_return call->take();
  }

  Operations& operations_;
  const Clock& clock_;
  DeviceId id_;
  Connection connection_;
};

}  // namespace

Result<std::unique_ptr<Reservations>> open_nvme_reservations(Operations& operations,
                                                             const Clock& clock, DeviceId id) {
  Connection connection;
  const Result<void> opened = connection.open(id);
  if (!opened) return opened.error();
  return std::make_unique<NvmeReservations>(operations, clock, std::move(id),
                                            std::move(connection));
}

}  // namespace drydock::on_linux
