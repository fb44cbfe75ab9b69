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

// Of a fault that nothing takes back.
Undo for_good(bool took_effect) {
  if (!took_effect) return nullptr;
  return [] {};
}

}  // namespace

Undo SimInjector::begin_on(std::size_t index, const std::string& target) {
  const Fault& fault = plan_.faults[index];
  const std::int64_t rate = fault.parameters.rate_per_second;
  switch (entry_of(fault.kind).subject) {
    case Subject::process: return begin_on_process(fault, target);
    case Subject::broker: return begin_on_broker(fault, target);
    case Subject::producer:
      return fault.kind == FaultKind::load_burst ? targets_.burst(target, rate)
                                                 : targets_.throttle(target, rate);
    case Subject::host: return begin_on_host(fault, target);
    case Subject::volume:
    case Subject::disk: return begin_on_disks(index, target);
    case Subject::files: return begin_on_files(index, target);
    case Subject::links: break;  // Not target by target.
  }
  return nullptr;
}

Undo SimInjector::begin_on_links(std::size_t index) {
  const Fault& fault = plan_.faults[index];
  const std::optional<Selector>& from = fault.separation.from;
  Sides sides{hosts_meant(fault.on), {}, fault.separation.direction};
  if (sides.here.empty()) return nullptr;
  if (from) sides.there = hosts_meant(*from);
  statuses_[index].target =
      list_of(sides.here) + " from " + (from ? list_of(sides.there) : "all others");
  for (const std::string& host : sides.here) std::erase(sides.there, host);
  if (from && sides.there.empty()) return nullptr;
  if (fault.kind == FaultKind::net_delay) return targets_.degrade(sides, fault.parameters.link);
  if (fault.kind == FaultKind::net_reset) {
    targets_.reset_connections(sides);
    return for_good(true);
  }
  const std::uint32_t cut = targets_.cut(sides, fault.separation.traffic);
  return [this, cut] { targets_.mend(cut); };
}

Undo SimInjector::begin_on_process(const Fault& fault, const std::string& name) {
  sim::SimProcess* const process = targets_.process(name);
  if (process == nullptr || process->ending()) return nullptr;
  if (fault.kind == FaultKind::process_pause) {
    ++pauses_[process->id()];
    process->stop();
    return [this, process] {
      if (--pauses_[process->id()] == 0) process->proceed();
    };
  }
  if (fault.kind == FaultKind::operator_restart) {
    process->terminate();
  } else {
    process->kill();
  }
  return [this, name] { targets_.restart(name); };
}

Undo SimInjector::begin_on_broker(const Fault& fault, const std::string& name) {
  switch (fault.kind) {
    case FaultKind::operator_promote: return for_good(targets_.promote(name));
    case FaultKind::operator_demote: return for_good(targets_.demote(name));
    case FaultKind::operator_free_disk: return for_good(targets_.delete_expired_files(name));
    case FaultKind::operator_wipe_write_permission: return targets_.wipe_write_permission(name);
    default: ENSURE(fault.kind == FaultKind::net_stray_client);
  }
  const std::vector<std::string> from = hosts_meant(*fault.separation.from);
  if (from.empty()) return nullptr;
  sim::SimProcess* const client = targets_.stray_client(from.front(), name);
  if (client == nullptr) return nullptr;
  return [client] { client->kill(); };
}

Undo SimInjector::begin_on_host(const Fault& fault, const std::string& name) {
  sim::Host& host = targets_.host(name);
  if (targets_.destroyed(name)) return nullptr;
  if (fault.kind == FaultKind::host_destroy) {
    if (host.powered()) host.lose_power();
    targets_.destroy(name);
    return for_good(true);
  }
  if (!host.powered()) return nullptr;
  const Parameters& given = fault.parameters;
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
    if (--hosts_[host].held_dark > 0 || targets_.destroyed(host)) return;
    targets_.host(host).restore_power();
  };
}

void SimInjector::add_drift(const std::string& host, std::int64_t ppm) {
  const std::int64_t all = hosts_[host].drift_ppm += ppm;
  targets_.host(host).clock().set_drift(std::clamp(all, -kDriftPpmMax, kDriftPpmMax) * 1'000);
}

Undo SimInjector::begin_on_disks(std::size_t index, const std::string& host) {
  const Fault& fault = plan_.faults[index];
  const std::vector<sim::SimDisk*> volumes = targets_.volumes(host, fault.on);
  if (volumes.empty() && of_disk(fault.kind)) {
    return begin_on_disk(index, host, targets_.disk(host), Reach::all_hosts);
  }
  std::vector<Undo> all;
  for (sim::SimDisk* const disk : volumes) {
    Undo undo = of_disk(fault.kind) ? begin_on_disk(index, host, disk, Reach::this_host)
                                    : targets_.begin_on_volume(fault.kind, host, *disk);
    if (undo) all.push_back(std::move(undo));
  }
  if (all.empty()) return nullptr;
  return [all] {
    for (const Undo& undo : all) undo();
  };
}

Undo SimInjector::begin_on_disk(std::size_t index, const std::string& host, sim::SimDisk* disk,
                                Reach reach) {
  const Fault& fault = plan_.faults[index];
  if (disk == nullptr) return nullptr;
  const bool powered = targets_.host(host).powered();
  Undo undo;
  if (fault.kind == FaultKind::disk_fill) {
    if (!powered || !targets_.fill(host, index, fault.trouble.used_percent)) return nullptr;
    undo = [this, host, index] { targets_.empty(host, index); };
  } else if (fault.kind == FaultKind::disk_cut) {
    if (!powered) return nullptr;
    const HostId id = targets_.host(host).id();
    const int link = disk->queue_of(id).link();
    const sim::LinkLoss loss{.late_by = fault.trouble.late_by,
                             .zero_copy = fault.trouble.zero_copy};
    if (!disk->queue_of(id).cut(link, loss)) return nullptr;
    undo = [disk, id, link] { disk->queue_of(id).mend(link); };
  } else {
    if (!disk->powered()) return nullptr;
    sim::DiskFault effect = disk_fault_of(fault.kind, fault.trouble);
    if (reach == Reach::this_host) effect.commands.host = targets_.host(host).id().value();
    if (const std::optional<DiskRange>& range = fault.trouble.range) {
      effect.commands.ranges = targets_.bytes_of(host, *disk, *range);
      if (effect.commands.ranges.empty()) return nullptr;
    }
    const sim::DiskFaultId trouble = disk->begin(std::move(effect));
    undo = [disk, trouble] { disk->end(trouble); };
  }
  if (reach == Reach::this_host) return undo;  // The disk outlives the host.
  return [this, host, undo] {
    if (!targets_.destroyed(host)) undo();
  };
}

Undo SimInjector::begin_on_files(std::size_t index, const std::string& host) {
  const Fault& fault = plan_.faults[index];
  if (targets_.destroyed(host)) return nullptr;
  const auto in_vain = [this, index, host] {
    std::erase(armed_[index]->hit, host);
    if (armed_[index]->hit.empty()) miss(index);
  };
  switch (fault.kind) {
    case FaultKind::fs_remove: return for_good(targets_.remove_file(host, fault.file));
    case FaultKind::fs_sync: return for_good(targets_.sync_file(host, fault.file));
    case FaultKind::fs_corrupt: return for_good(targets_.corrupt_file(host, fault, in_vain));
    case FaultKind::fs_read_only: return make_read_only(host);
    case FaultKind::fs_lock:
      if (!targets_.lock_directory(host, index, fault.file)) return nullptr;
      return [this, host, index] { targets_.unlock_directory(host, index); };
    default: ENSURE(fault.kind == FaultKind::disk_wipe);
  }
  // The loss of power is an event: only after it nothing uses the old file system.
  targets_.host(host).lose_power();
  return [this, host, give_power = hold_dark(host)] {
    targets_.wipe(host);
    give_power();
  };
}

Undo SimInjector::make_read_only(const std::string& host) {
  if (!targets_.abort_journal(host)) return nullptr;
  return [this, host, boots = hosts_[host].boots] {
    const bool mounts_anyway = hosts_[host].boots != boots || hosts_[host].held_dark > 0;
    if (mounts_anyway || targets_.destroyed(host)) return;
    targets_.host(host).panic();
    targets_.host(host).restore_power();
  };
}

}  // namespace drydock::faults
