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
      worker_(context.workers.add(grant.device)) {}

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
  const Result<bool> mounted = open();
  if (!mounted) co_return mounted.error();
  Result<void> changed = co_await change(request, *mounted);
  if (!changed) co_return changed.error();
  if (!reports(request.step)) co_return FenceView();
  Result<FenceView> view = co_await reservation_->look();
  co_return view;
}

Result<bool> AgentVolume::open() {
  const Result<std::vector<AttachedDisk>> disks = powers_.host.attached();
  if (!disks) return disks.error();
  const auto disk = std::ranges::find(*disks, grant_.device, &AttachedDisk::device);
  if (disk == disks->end()) return ErrorCode::device_gone;
  if (!reservation_) {
    Result<std::unique_ptr<Reservations>> opened = powers_.host.open_reservations(grant_.device);
    if (!opened) return opened.error();
    reservation_.emplace(std::move(*opened), worker_, grant_.self, grant_.keeps_first_key, bugs_);
  }
  return !disk->mount_point.empty();
}

Task<Result<void>> AgentVolume::change(AgentRequest request, bool mounted) {
  const bool runs = powers_.process_of(grant_.program).has_value();
  HostControl& host = powers_.host;
  // With the right to write, what is left of an old mount would land (incident B109).
  const bool gains_rights = request.step > FenceStep::probe && request.step <= FenceStep::mark;
  if (gains_rights && (mounted || runs)) return at_once(ErrorCode::busy);
  switch (request.step) {
    case FenceStep::enrol: return reservation_->enrol(request.key);
    case FenceStep::claim: return reservation_->claim(request.key, request.victim);
    case FenceStep::confirm: return reservation_->confirm(request.key, request.victim);
    case FenceStep::mark: return reservation_->mark(request.key);
    case FenceStep::unmark:
    case FenceStep::release: return reservation_->unmark();
    case FenceStep::purge_before:
    case FenceStep::purge_after: return host.purge_cache(worker_, grant_.device);
    case FenceStep::check: return host.check(worker_, grant_.device);
    case FenceStep::mount:
      if (mounted) break;
      return host.mount(worker_, grant_.device, grant_.mount_point, MountOptions());
    case FenceStep::start:
      if (runs) break;
      return mounted ? start_broker() : at_once(ErrorCode::not_found);
    case FenceStep::ready:
      if (runs) break;
      return at_once(ErrorCode::not_found);
    case FenceStep::unmount:
      if (runs) return at_once(ErrorCode::busy);
      if (!mounted) break;
      return host.unmount(worker_, grant_.mount_point);
    case FenceStep::probe:
    case FenceStep::renew:
    case FenceStep::stop_service:
    case FenceStep::stop_process:
    case FenceStep::count_: break;
  }
  return at_once(Result<void>());
}

Task<Result<void>> AgentVolume::start_broker() {
  ProcessSpec spec;
  spec.program = grant_.program;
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
