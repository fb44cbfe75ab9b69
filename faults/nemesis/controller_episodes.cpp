#include "faults/nemesis/controller_episodes.hpp"

namespace drydock::faults::controller_episodes {
namespace {

const Member& any_controller(Drawing& drawing) {
  const std::vector<Member>& controllers = drawing.arena().controllers;
  return controllers[drawing.random().below(controllers.size())];
}

// Heartbeats expire after 9 to 15 s, and a silent replication connection after 20 s.
Duration long_span(Drawing& drawing) {
  return Duration::ms(drawing.random().between(8'000, 25'000));
}

FaultKind any_crash(Drawing& drawing) {
  return drawing.one_of({FaultKind::process_kill, FaultKind::host_power_loss});
}

}  // namespace

void fail_controller(Drawing& drawing) {
  const FaultKind kind = drawing.one_of({FaultKind::process_kill, FaultKind::host_power_loss,
                                         FaultKind::process_pause, FaultKind::net_partition});
  Fault& fault = drawing.add(kind, any_controller(drawing).name);
  if (drawing.random().chance(1, 2)) fault.lasts = long_span(drawing);
}

void fail_quorum(Drawing& drawing) {
  for (const Member& controller : drawing.arena().controllers) {
    drawing.add(FaultKind::host_power_loss, controller.name);
  }
}

void lose_controller_writes(Drawing& drawing) {
  const Member& controller = any_controller(drawing);
  drawing.add(FaultKind::disk_hang, controller.name).trouble.part = DiskPart::all;
  drawing.meanwhile();
  drawing.add(FaultKind::host_power_loss, controller.name);
}

void silence_broker(Drawing& drawing) {
  const FaultKind kind = drawing.one_of(
      {FaultKind::process_pause, FaultKind::net_partition, FaultKind::host_power_loss});
  const Duration span = long_span(drawing);
  drawing.add(kind, drawing.broker().name).lasts = span;
}

void cut_from_controllers(Drawing& drawing) {
  const Duration span = long_span(drawing);
  for (const Member& controller : drawing.arena().controllers) {
    Fault& fault = drawing.add(FaultKind::net_partition, drawing.broker().name);
    fault.separation.from = Selector{Selector::By::name, controller.host};
    fault.lasts = span;
  }
}

void cut_replication(Drawing& drawing) {
  const FaultKind kind = drawing.one_of({FaultKind::net_partition, FaultKind::net_reset});
  const Member* const other = drawing.any("slave");
  Fault& fault = drawing.add(kind, drawing.broker().name);
  if (other != nullptr) fault.separation.traffic = Traffic::replication;
  if (other != nullptr && other != &drawing.broker() && drawing.random().chance(2, 3)) {
    fault.separation.from = Selector{Selector::By::name, other->host};
  }
  if (fault.lasts && drawing.random().chance(1, 2)) fault.lasts = long_span(drawing);
  if (drawing.random().chance(1, 3)) return;
  drawing.meanwhile();
  drawing.add(any_crash(drawing), drawing.broker().name);
}

void crash_at_change(Drawing& drawing) {
  drawing.add(any_crash(drawing), drawing.broker().name);
  const EventName event =
      drawing.one_of({EventName::controller_master_elected, EventName::broker_role_changed,
                      EventName::ha_sync_state_set_changed, EventName::ha_exclusion_proposed,
                      EventName::ha_slave_connected, EventName::ha_log_truncated});
  const AtEvent when{event, 1 + drawing.random().below(3)};
  const Member* const slave = drawing.any("slave");
  const Member& victim =
      slave != nullptr && drawing.random().chance(2, 3) ? *slave : drawing.broker();
  drawing.add(any_crash(drawing), victim.name).when = when;
}

void crash_at_rejoin(Drawing& drawing) {
  for (const Member& other : drawing.arena().members) {
    if (!other.is_broker() || other.group != drawing.broker().group || &other == &drawing.broker())
      continue;
    drawing.add(FaultKind::process_kill, other.name);
  }
  const AtEvent when{EventName::ha_sync_state_set_changed, 2 + drawing.random().below(2)};
  drawing.add(any_crash(drawing), drawing.broker().name).when = when;
}

void lose_replica(Drawing& drawing) {
  const FaultKind kind = drawing.one_of({FaultKind::host_destroy, FaultKind::disk_wipe});
  drawing.add(kind, drawing.broker().name).when = AtTime{};
}

}  // namespace drydock::faults::controller_episodes
