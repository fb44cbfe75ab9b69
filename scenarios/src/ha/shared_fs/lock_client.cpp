#include "scenarios/src/ha/shared_fs/lock_client.hpp"

#include <algorithm>

#include "scenarios/src/drill/device_path.hpp"

namespace drydock::scenarios {

LockClient::LockClient(Cluster& cluster, FileService& service, std::size_t index, Node& its_broker,
                       StartBroker start_broker)
    : broker(its_broker),
      node(cluster.nodes.add(NodeKind::companion, lock_client_name(broker.host.name()),
                             "lock-client", broker.host)),
      service_(service),
      spec_(shared_fs_of(cluster.drill)),
      control_(cluster.world.shared_storage()->control(broker.host)),
      bugs_(bugs_in(cluster.drill)),
      index_(index),
      start_broker_(std::move(start_broker)) {
  const Program program = [this](Context& context) { return run(context); };
  node.program = [program] { return ProgramSpec{program}; };
}

bool LockClient::keeps_lock() const {
  return locked_ && service_.locks.holder() == session_ && is_running(node) &&
         service_.reaches(index_);
}

Task<void> LockClient::run(Context& context) {
  session_ = kNoSession;
  locked_ = mounting_ = false;
  // The timers have random phases. At the start of the run, the first client gets the lock.
  const std::int64_t phase_ppm = context.random.stream("phase").between(0, 1'000'000);
  next_renewal_ = service_.now() + spec_.renewal / 1'000'000 * phase_ppm;
  next_attempt_ = service_.now();
  if (index_ > 0) next_attempt_ += kLeaseStep + spec_.lock_poll / 1'000'000 * phase_ppm;
  renew();
  // The first session has been open for days, so its last renewal is one period before the next.
  if (node.incarnations == 1) service_.locks.renew(next_renewal_ - spec_.renewal, session_);
  context.scope.spawn(keep_session(context));
  Worker& worker = context.workers.add("main");
  RandomStream reactions = context.random.stream("reaction");
  for (;;) {
    // A client needs time to react to a lost lock. After a pause, the broker serves until then.
    if (!locked_ && broker.alive() && !broker.process->ending()) {
      const Duration reaction = Duration::us(reactions.between(0, kLeaseStep.count_us()));
      Result<void> slept = co_await sleep_for(context.clock, reaction);
      if (!slept) co_return;
    }
    co_await act(worker);
    Result<void> stopped = co_await context.terminate.wait(context.clock.now() + kLeaseStep);
    if (stopped || stopped.error().code() != ErrorCode::timed_out) co_return;
  }
}

// Renewals do not wait for the mount or the unmount.
Task<void> LockClient::keep_session(Context& context) {
  for (;;) {
    Result<void> slept = co_await sleep_for(context.clock, kLeaseStep);
    if (!slept) co_return;
    renew();
  }
}

void LockClient::renew() {
  if (!service_.reaches(index_)) return;
  LockTable& locks = service_.locks;
  const Duration now = service_.now();
  const bool due = now >= next_renewal_;
  if (!due && !locks.must_reconnect(session_)) return;
  if (due) next_renewal_ = now + spec_.renewal;
  if (locks.renew(now, session_)) return;
  if (!bugs_.has(SeededBug::lost_lock_ignored)) locked_ = false;
  if (!locks.in_grace()) session_ = locks.open(now, index_);
}

Task<void> LockClient::act(Worker& worker) {
  if (broker.alive()) {
    if (!locked_ && !broker.process->ending()) broker.process->kill();
    co_return;
  }
  if (mounted()) {
    const std::string point = spec_.mount_point();
    Result<void> unmounted = co_await control_.unmount(worker, point);
    if (!unmounted) co_return;
  }
  if (!service_.serves(index_)) co_return;
  if (std::exchange(locked_, false)) {
    service_.locks.unlock(session_);
    next_attempt_ = service_.now() + spec_.lock_poll * 2;  // A healthy standby comes first.
  }
  if (service_.now() < next_attempt_) co_return;
  next_attempt_ = service_.now() + spec_.lock_poll;
  locked_ = service_.try_lock(index_, session_);
  if (locked_) co_await take_over(worker);
}

// A new mount has no cached pages, as a real client has none after it has taken a lock.
Task<void> LockClient::take_over(Worker& worker) {
  const std::string device = device_of(spec_.disk);
  const std::string point = spec_.mount_point();
  const MountOptions options;
  mounting_ = true;
  Result<void> done = co_await control_.mount(worker, device, point, options);
  mounting_ = false;
  if (done && locked_ && service_.locks.holder() == session_) start_broker_(broker);
}

bool LockClient::mounted() const {
  const Result<std::vector<AttachedDisk>> disks = control_.attached();
  return std::ranges::count(*disks, spec_.mount_point(), &AttachedDisk::mount_point) > 0;
}

}  // namespace drydock::scenarios
