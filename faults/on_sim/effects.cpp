// What each kind of fault does to one target, beside what takes it back. Anything may happen to the
// target in between, so each undo looks again at what it relies on.
#include <algorithm>

#include "faults/on_sim/sim_injector.hpp"
#include "faults/plan/catalogue.hpp"
#include "sim/disk/nvme_status.hpp"

namespace drydock::faults {
namespace {

sim::CommandSet commands_of(DiskPart part) {
  using Kind = sim::DiskCommand::Kind;
  using Purpose = sim::DiskCommand::Purpose;
  switch (part) {
    case DiskPart::reads: return {.kind = Kind::read};
    case DiskPart::writes: return {.kind = Kind::write};
    case DiskPart::data_writes: return {.kind = Kind::write, .purpose = Purpose::data};
    case DiskPart::journal: return {.kind = Kind::write, .purpose = Purpose::journal};
    case DiskPart::flushes: return {.kind = Kind::flush};
    case DiskPart::reservations: return {.kind = Kind::reservation};
    case DiskPart::all:
    case DiskPart::count_: break;
  }
  return {};
}

Error error_of(DiskStatus status) {
  switch (status) {
    case DiskStatus::reservation_conflict:
      return sim::error_of(sim::NvmeStatus::reservation_conflict);
    case DiskStatus::no_space: return Error::from_errno(ErrorCode::no_space, 28);
    case DiskStatus::io_error:
    case DiskStatus::count_: break;
  }
  return Error::from_errno(ErrorCode::io_error, 5);
}

sim::Hang hang_of(const DiskTrouble& trouble) {
  sim::Hang hang;
  if (trouble.abort == AbortAnswer::obeyed) hang.abort = sim::Hang::Abort::obeyed;
  if (trouble.reset == ResetAnswer::lands_later) hang.reset = sim::Hang::Reset::lands_later;
  if (trouble.reset == ResetAnswer::fails) hang.reset = sim::Hang::Reset::fails;
  return hang;
}

// Anywhere on the disk.
sim::DiskFault disk_fault_of(FaultKind kind, const DiskTrouble& trouble) {
  sim::DiskFault fault;
  fault.commands = commands_of(trouble.part);
  if (kind == FaultKind::disk_hang) fault.effect = hang_of(trouble);
  if (kind == FaultKind::disk_slow) fault.effect = sim::Slowness{trouble.factor * 1'000};
  if (kind == FaultKind::disk_flush_lie) fault.effect = sim::FlushLie();
  if (kind == FaultKind::disk_error) {
    fault.effect = sim::Failure{.error = error_of(trouble.status), .times = trouble.times};
  }
  return fault;
}

Undo slow_down(const Fault& fault, sim::FileSystemDelays& delays) {
  Duration& total = fault.kind == FaultKind::fs_slow_check ? delays.check : delays.unlink;
  total = total + fault.parameters.delay;
  return [&total, delay = fault.parameters.delay] { total = total - delay; };
}

}  // namespace

std::optional<std::string> SimInjector::refuse_target(const Fault& fault,
                                                      const std::string& target) {
  const Subject subject = entry_of(fault.kind).subject;
  const bool needs_disk = subject == Subject::disk || subject == Subject::files;
  if (needs_disk && hardware_.disk(target) == nullptr) return "there is no such disk";
  return std::nullopt;
}

Undo SimInjector::begin_on(const Hit& hit) {
  switch (entry_of(hit.fault.kind).subject) {
    case Subject::host: return begin_on_host(hit.fault, hit.target);
    case Subject::disk: return begin_on_disks(hit.index, hit.target);
    case Subject::files: return begin_on_files(hit.index, hit.target);
    default: return nullptr;  // The fault belongs to another HA mode, so it misses.
  }
}

bool SimInjector::can_end(std::size_t index) {
  const FaultKind kind = plan().faults[index].kind;
  const auto gone = [this](const std::string& host) { return hardware_.destroyed(host); };
  const auto dark = [&](const std::string& host) {
    return !gone(host) && !hardware_.host(host).powered();
  };
  const bool ends_with_power = kind == FaultKind::host_power_loss ||
                               kind == FaultKind::host_panic || kind == FaultKind::disk_wipe;
  if (ends_with_power && std::ranges::all_of(targets_hit(index), gone)) return false;
  room_owed_.erase(index);
  if (kind != FaultKind::disk_fill || std::ranges::none_of(targets_hit(index), dark)) return true;
  room_owed_.insert(index);  // It lasts until the host has power.
  return false;
}

void SimInjector::power_restored(const std::string& host) {
  ++hosts_[host].boots;
  hosts_[host].pauses = 0;
  for (std::size_t i = 0; i < statuses().size(); ++i) {
    if (plan().faults[i].kind != FaultKind::disk_fill) continue;
    if (std::ranges::count(targets_hit(i), host) == 0) continue;
    if (room_owed_.contains(i)) {
      end(i);
    } else if (statuses()[i].state == FaultStatus::State::ended) {
      hardware_.empty(host, i);
    }
  }
}

Undo SimInjector::begin_on_links(const Fault& fault, const Sides& sides) {
  if (fault.kind == FaultKind::net_reset) {
    hardware_.reset_connections(sides);
    return permanent(true);
  }
  const bool cuts = fault.kind != FaultKind::net_delay;
  Undo undo = cuts ? hardware_.cut(sides, targets().ports_of(fault.separation.traffic))
                   : hardware_.degrade(sides, fault.parameters.link);
  measure(fault, "network segment", hardware_.segments(sides, cuts));
  return undo;
}

Undo SimInjector::begin_on_host(const Fault& fault, const std::string& name) {
  sim::Host& host = hardware_.host(name);
  if (hardware_.destroyed(name)) return nullptr;
  if (fault.kind == FaultKind::host_destroy) {
    if (host.powered()) host.lose_power();
    hardware_.destroy(name);
    return permanent(true);
  }
  if (!host.powered()) return nullptr;
  const Parameters& given = fault.parameters;
  if (!given.first.empty()) hardware_.write_early(name, given.first);
  switch (fault.kind) {
    case FaultKind::host_power_loss: host.lose_power(); return hold_dark(name);
    case FaultKind::host_panic: host.panic(); return hold_dark(name);
    case FaultKind::clock_step:
      host.clock().jump_wall(given.step);
      return [&host, step = given.step] { host.clock().jump_wall(-step); };
    case FaultKind::clock_drift:
      add_drift(name, given.drift_ppm);
      return [this, name, ppm = given.drift_ppm] { add_drift(name, -ppm); };
    default: ENSURE(fault.kind == FaultKind::host_pause);
  }
  HostState& state = hosts_[name];
  ++state.pauses;
  host.pause();
  return [&host, &state, boots = state.boots] {
    if (state.boots == boots && --state.pauses == 0) host.resume();
  };
}

Undo SimInjector::hold_dark(const std::string& host) {
  ++hosts_[host].held_dark;
  return [this, host] {
    if (--hosts_[host].held_dark > 0 || hardware_.destroyed(host)) return;
    hardware_.host(host).restore_power();
  };
}

void SimInjector::add_drift(const std::string& host, std::int64_t ppm) {
  const std::int64_t all = hosts_[host].drift_ppm += ppm;
  hardware_.host(host).clock().set_drift(std::clamp(all, -kDriftPpmMax, kDriftPpmMax) * 1'000);
}

Undo SimInjector::begin_on_disks(std::size_t index, const std::string& host) {
  const std::vector<std::string> volumes = targets().volumes(host, plan().faults[index].on);
  if (volumes.empty()) return begin_on_disk(index, host, hardware_.disk(host), Reach::all_hosts);
  std::vector<Undo> all;
  const std::string& only = plan().faults[index].parameters.disk;
  for (const std::string& volume : volumes) {
    if (!only.empty() && volume != only) continue;
    all.push_back(begin_on_disk(index, host, hardware_.shared_disk(volume), Reach::this_host));
  }
  return combined(std::move(all));
}

Undo SimInjector::begin_on_disk(std::size_t index, const std::string& host, sim::SimDisk* disk,
                                Reach reach) {
  const Fault& fault = plan().faults[index];
  if (disk == nullptr) return nullptr;
  if (takes(fault.kind, "delay")) {
    sim::FileSystemDelays& delays = hardware_.delays(host, *disk);
    if (fault.kind == FaultKind::fs_slow_check) {
      measure(fault, "file system check", [&delays] { return delays.checks; });
    } else {
      measure(fault, "file removal", [&delays] { return delays.unlinks; });
    }
    return slow_down(fault, delays);
  }
  const bool powered = hardware_.host(host).powered();
  Undo undo;
  if (fault.kind == FaultKind::disk_fill) {
    if (!powered || !hardware_.fill(host, index, fault.trouble.used_percent)) return nullptr;
    undo = [this, host, index] { hardware_.empty(host, index); };
  } else if (fault.kind == FaultKind::disk_cut) {
    if (!powered) return nullptr;
    const HostId id = hardware_.host(host).id();
    const int link = disk->queue_of(id).link();
    const sim::LinkLoss loss{.late_by = fault.trouble.late_by,
                             .zero_copy = fault.trouble.zero_copy};
    if (!disk->queue_of(id).cut(link, loss)) return nullptr;
    undo = [disk, id, link] { disk->queue_of(id).mend(link); };
  } else {
    if (!disk->powered()) return nullptr;
    sim::DiskFault effect = disk_fault_of(fault.kind, fault.trouble);
    if (reach == Reach::this_host) effect.commands.host = hardware_.host(host).id().value();
    if (const std::optional<DiskRange>& range = fault.trouble.range) {
      effect.commands.ranges = hardware_.bytes_of(host, *disk, *range);
      if (effect.commands.ranges.empty()) return nullptr;
    }
    effect.met = std::make_shared<std::int64_t>(0);
    measure(fault, "disk command", [met = effect.met] { return *met; });
    const sim::DiskFaultId trouble = disk->begin(std::move(effect));
    undo = [disk, trouble] { disk->end(trouble); };
  }
  if (reach == Reach::this_host) return undo;  // The disk outlives the host.
  return [this, host, undo] {
    if (!hardware_.destroyed(host)) undo();
  };
}

Undo SimInjector::begin_on_files(std::size_t index, const std::string& host) {
  const Fault& fault = plan().faults[index];
  if (hardware_.destroyed(host)) return nullptr;
  switch (fault.kind) {
    case FaultKind::fs_read_only: return make_read_only(host);
    case FaultKind::fs_lock:
      if (!hardware_.lock_directory(host, index, fault.file)) return nullptr;
      return [this, host, index] { hardware_.unlock_directory(host, index); };
    default: ENSURE(fault.kind == FaultKind::disk_wipe);
  }
  // The loss of power is an event: only after it nothing uses the old file system.
  hardware_.host(host).lose_power();
  return [this, host, give_power = hold_dark(host)] {
    hardware_.wipe(host);
    give_power();
  };
}

Undo SimInjector::make_read_only(const std::string& host) {
  if (!hardware_.abort_journal(host)) return nullptr;
  return [this, host, boots = hosts_[host].boots] {
    const bool mounts_anyway = hosts_[host].boots != boots || hosts_[host].held_dark > 0;
    if (mounts_anyway || hardware_.destroyed(host)) return;
    hardware_.host(host).panic();
    hardware_.host(host).restore_power();
  };
}

}  // namespace drydock::faults
