#include "engine/fencing/agent_volume.hpp"

#include <algorithm>

namespace drydock {
namespace {

// So often a request that waits looks whether its prober has given it up.
constexpr Duration kLookAgain = Duration::s(1);

bool reports(FenceStep step) {
  return step == FenceStep::probe || step == FenceStep::renew || step == FenceStep::release;
}

Task<Result<void>> at_once(Result<void> result) { co_return result; }

}  // namespace

AgentVolume::AgentVolume(Context& context, const VolumeGrant& grant, AgentPowers& powers,
                         SeededBugs bugs)
    : clock_(context.clock),
      grant_(grant),
      powers_(powers),
      bugs_(bugs),
      worker_(context.workers.add(grant.device)) {
  disks_.push_back({grant.device, grant.mount_point});
  if (!grant.second_device.empty())
    disks_.push_back({grant.second_device, grant.second_mount_point});
}

Task<Result<FenceView>> AgentVolume::carry_out(AgentRequest request, std::uint64_t connection) {
  newest_connection_ = std::max(newest_connection_, connection);
  if (request.step == FenceStep::stop_service || request.step == FenceStep::stop_process) {
    Result<void> stopped = co_await stop_broker(request.step, connection);
    if (!stopped) co_return stopped.error();
    co_return FenceView();
  }
  Mutex::Permit turn;
  while (!turn) {
    Result<Mutex::Permit> ours = co_await turn_.lock(clock_.now() + kLookAgain);
    if (!ours && ours.error() != ErrorCode::timed_out) co_return ours.error();
    if (connection < newest_connection_) co_return ErrorCode::cancelled;
    if (ours) turn = std::move(*ours);
  }
  const Result<void> opened = open();
  if (!opened) co_return opened.error();
  Result<void> changed = co_await change(request);
  if (!changed) co_return changed.error();
  if (!reports(request.step)) co_return FenceView();
  Result<FenceView> view = co_await disks_.front().reservation->look();
  // A readiness check can pass without the application, if it finds a stale file or another server.
  if (request.step == FenceStep::renew && view && view->holds() &&
      !powers_.process_of(grant_.program))
    co_return ErrorCode::not_found;
  co_return view;
}

Result<void> AgentVolume::open() {
  const Result<std::vector<AttachedDisk>> attached = powers_.host.attached();
  if (!attached) return attached.error();
  for (Disk& disk : disks_) {
    const auto found = std::ranges::find(*attached, disk.device, &AttachedDisk::device);
    if (found == attached->end()) return ErrorCode::device_gone;
    disk.mounted = !found->mount_point.empty();
    if (disk.reservation) continue;
    Result<std::unique_ptr<Reservations>> opened = powers_.host.open_reservations(disk.device);
    if (!opened) return opened.error();
    disk.reservation.emplace(std::move(*opened), worker_, grant_.self, grant_.keeps_first_key,
                             bugs_);
  }
  return {};
}

Task<Result<void>> AgentVolume::change(AgentRequest request) {
  const bool runs = powers_.process_of(grant_.program).has_value();
  AgentReservation& reservation = *disks_.front().reservation;
  // With the right to write, what is left of an old mount would land (incident B109).
  const bool gains_rights = request.step > FenceStep::probe && request.step <= FenceStep::mark;
  if (gains_rights && (std::ranges::any_of(disks_, &Disk::mounted) || runs))
    return at_once(ErrorCode::busy);
  switch (request.step) {
    case FenceStep::enrol: return reservation.enrol(request.key);
    case FenceStep::claim: return reservation.claim(request.key, request.victim);
    case FenceStep::confirm:
      return disks_.size() > 1 ? confirm_both(request)
                               : reservation.confirm(request.key, request.victim);
    case FenceStep::mark: return reservation.mark(request.key);
    case FenceStep::unmark:
    case FenceStep::release: return reservation.unmark();
    case FenceStep::purge_before:
    case FenceStep::purge_after:
    case FenceStep::check:
    case FenceStep::mount: return change_each_disk(request.step);
    case FenceStep::start:
      if (runs) break;
      return std::ranges::all_of(disks_, &Disk::mounted) ? start_broker(request.key.incarnation)
                                                         : at_once(ErrorCode::not_found);
    case FenceStep::ready:
      if (runs) break;
      return at_once(ErrorCode::not_found);
    case FenceStep::unmount:
      return runs ? at_once(ErrorCode::busy) : change_each_disk(request.step);
    case FenceStep::probe:
    case FenceStep::renew:
    case FenceStep::stop_service:
    case FenceStep::stop_process:
    case FenceStep::count_: break;
  }
  return at_once(Result<void>());
}

Task<Result<void>> AgentVolume::change_each_disk(FenceStep step) {
  for (const Disk& disk : disks_) {
    Result<void> changed = co_await change_disk(step, disk);
    if (!changed) co_return changed;
    if (step != FenceStep::unmount || !powers_.require_unused) continue;
    Result<void> unused = co_await powers_.require_unused(worker_, disk.device);
    if (!unused) co_return unused;
  }
  co_return Result<void>();
}

Task<Result<void>> AgentVolume::change_disk(FenceStep step, const Disk& disk) {
  HostControl& host = powers_.host;
  if (step == FenceStep::check) return host.check(worker_, disk.device);
  if (step == FenceStep::mount) {
    if (disk.mounted) return at_once(Result<void>());
    return host.mount(worker_, disk.device, disk.mount_point, MountOptions());
  }
  if (step == FenceStep::unmount) {
    return disk.mounted ? host.unmount(worker_, disk.mount_point) : at_once(Result<void>());
  }
  return host.purge_cache(worker_, disk.device);
}

// The second disk's holder is read before the first disk is confirmed, and only that key is
// preempted. A node that takes the first disk later puts a new key on the second one, even if it
// still holds that. So an agent that was delayed here cannot take the second disk from it.
Task<Result<void>> AgentVolume::confirm_both(AgentRequest request) {
  AgentReservation& second = *disks_.back().reservation;
  Result<FenceView> before = co_await second.look();
  if (!before) co_return before.error();
  Result<void> confirmed =
      co_await disks_.front().reservation->confirm(request.key, request.victim);
  if (!confirmed) co_return confirmed;
  Task<Result<void>> taking =
      before->holds() ? second.mark(request.key) : second.claim(request.key, before->holder);
  Result<void> taken = co_await std::move(taking);
  if (!taken) co_return taken;
  co_return co_await second.confirm(request.key, before->holder);
}

Task<Result<void>> AgentVolume::start_broker(std::uint32_t incarnation) {
  ProcessSpec spec;
  spec.program = grant_.program;
  spec.arguments.push_back(std::to_string(incarnation));
  Result<ProcessId> started = co_await powers_.processes.start(spec);
  if (!started) co_return started.error();
  co_return Result<void>();
}

Task<Result<void>> AgentVolume::stop_broker(FenceStep step, std::uint64_t connection) {
  Processes& processes = powers_.processes;
  while (connection == newest_connection_) {
    const std::optional<ProcessId> broker = powers_.process_of(grant_.program);
    if (!broker) co_return Result<void>();
    const Result<void> told =
        step == FenceStep::stop_service ? processes.terminate(*broker) : processes.kill(*broker);
    if (!told) co_return told;
    Result<ProcessStatus> ended = co_await processes.wait(*broker, clock_.now() + kLookAgain);
    if (!ended && ended.error() != ErrorCode::timed_out) co_return ended.error();
  }
  co_return ErrorCode::cancelled;
}

}  // namespace drydock
