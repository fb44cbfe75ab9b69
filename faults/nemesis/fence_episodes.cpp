#include "faults/nemesis/fence_episodes.hpp"

#include <algorithm>

#include "engine/types/fence_steps.hpp"

namespace drydock::faults::fence_episodes {
namespace {

using enum FaultKind;

const Volume& volume_of(const Drawing& drawing) {
  return *std::ranges::find(drawing.arena().volumes, drawing.broker().name, &Volume::broker);
}

const Volume::Node& any_node(Drawing& drawing) {
  return drawing.random().chance(1, 2) ? volume_of(drawing).home : volume_of(drawing).shadow;
}

// Between so many windows; at most the time in which faults can end.
Duration windows(Drawing& drawing, int low, int high) {
  const std::int64_t window_ms = volume_of(drawing).window.count_ms();
  return std::min(Duration::ms(drawing.random().between(low * window_ms, high * window_ms)),
                  drawing.arena().hold);
}

Fault& add_long(Drawing& drawing, FaultKind kind, const std::string& on) {
  Fault& fault = drawing.add(kind, on);
  if (fault.lasts) fault.lasts = windows(drawing, 2, 5);
  if (kind == disk_hang)
    fault.trouble.part = static_cast<DiskPart>(drawing.random().below(kPartsOfEveryDisk));
  return fault;
}

// Returns a time between these percentages of the health window.
Duration health_span(Drawing& drawing, int low, int high) {
  const Duration span = volume_of(drawing).health * drawing.random().between(low, high) / 100;
  return std::min(Duration::ms(std::max<std::int64_t>(span.count_ms(), 2)), drawing.arena().hold);
}

AtCrashPoint at(FenceStep step) { return {crash_point_of(step), 1}; }

FenceStep any_step(Drawing& drawing) {
  return static_cast<FenceStep>(drawing.random().below(kFenceSteps));
}

// Makes the Master fail in a way that leads to the step, and says who takes that.
const Volume::Node& lead_to(Drawing& drawing, FenceStep step) {
  const Volume& volume = volume_of(drawing);
  if (state_of(step) == FenceState::promoting) {
    fail_master(drawing);
    return volume.shadow;
  }
  drawing.add(process_kill, volume.broker);
  return volume.home;
}

}  // namespace

void fail_master(Drawing& drawing) {
  const Volume& volume = volume_of(drawing);
  const FaultKind kind = drawing.one_of(
      {host_power_loss, host_pause, disk_hang, disk_hang, disk_cut, process_kill, process_pause});
  const bool of_process = kind == process_kill || kind == process_pause;
  add_long(drawing, kind,
           drawing.one_of({volume.broker, of_process ? volume.home.prober : volume.home.host}));
}

void hit_program(Drawing& drawing) {
  const Volume::Node& node = any_node(drawing);
  const FaultKind kind = drawing.one_of({process_kill, process_pause, operator_restart});
  drawing.add(kind, drawing.one_of({node.agent, node.prober}));
}

void fail_step(Drawing& drawing) {
  const FenceStep step = any_step(drawing);
  const Volume::Node& node = lead_to(drawing, step);
  const FaultKind kind = drawing.one_of({fence_deny, process_pause, process_kill});
  const std::string& on = kind == fence_deny ? node.prober : node.agent;
  (kind == process_pause ? add_long(drawing, kind, on) : drawing.add(kind, on)).when = at(step);
}

void crash_at_step(Drawing& drawing) {
  const FenceStep step = any_step(drawing);
  const Volume::Node& node = lead_to(drawing, step);
  const FaultKind kind = drawing.one_of(
      {process_kill, host_power_loss, process_pause, host_pause, disk_hang, disk_cut});
  const bool briefly = drawing.random().chance(1, 2);
  (briefly ? drawing.add(kind, node.prober) : add_long(drawing, kind, node.prober)).when = at(step);
}

void race_for_disk(Drawing& drawing) {
  const Volume& volume = volume_of(drawing);
  drawing.add(process_kill, volume.home.prober).lasts = Duration::ms(10);
  Fault& pause = drawing.add(process_pause, volume.shadow.prober);
  pause.when = at(FenceStep::claim);
  pause.lasts = volume.window / 2 + windows(drawing, 0, 1);
}

// Half of them behind a hang, so that there is something on the link for certain.
void ghost_write(Drawing& drawing) {
  const std::string& prober = volume_of(drawing).home.prober;
  if (drawing.random().chance(1, 2)) {
    add_long(drawing, disk_hang, prober).trouble.part = DiskPart::writes;
    drawing.meanwhile();
  }
  Fault& cut = add_long(drawing, disk_cut, prober);
  cut.trouble.late_by = Duration::ms(cut.lasts->count_ms() * 3 / 4);
}

void dirty_shadow(Drawing& drawing) {
  drawing.add(cache_dirty, volume_of(drawing).shadow.prober).when = AtTime{};
  fail_master(drawing);
}

// The old broker goes on writing: only its prober stands still.
void stale_shadow(Drawing& drawing) {
  const Volume& volume = volume_of(drawing);
  add_long(drawing, process_pause, volume.home.prober);
  drawing.add(cache_scan, volume.shadow.prober).when = at(FenceStep::claim);
  drawing.add(process_pause, volume.shadow.prober).when = at(FenceStep::claim);
}

void lose_registration(Drawing& drawing) {
  const Volume& volume = volume_of(drawing);
  const bool in_takeover = drawing.random().chance(3, 4);
  if (in_takeover) add_long(drawing, host_power_loss, volume.home.host);
  Fault& loss = drawing.add(drawing.one_of({fence_unregister, fence_forget, fence_forget}),
                            volume.shadow.prober);
  if (in_takeover)
    loss.when = at(drawing.random().chance(1, 2) ? FenceStep::claim : any_step(drawing));
}

void fail_reservations(Drawing& drawing) {
  const bool in_takeover = drawing.random().chance(3, 4);
  const FenceStep step = any_step(drawing);
  const Volume::Node& node = in_takeover ? lead_to(drawing, step) : any_node(drawing);
  Fault& fault =
      add_long(drawing, drawing.one_of({disk_error, disk_error, disk_hang}), node.prober);
  fault.trouble.part = DiskPart::reservations;
  if (fault.kind == disk_error) fault.trouble.times = drawing.one_of({0, 1, 3});
  if (in_takeover) fault.when = at(step);
}

void change_identity(Drawing& drawing) {
  const std::string& host = any_node(drawing).host;
  drawing.add(host_power_loss, host);
  drawing.meanwhile();
  drawing.add(fence_new_identity, host);
}

void destroy_node(Drawing& drawing) { drawing.add(host_destroy, any_node(drawing).host); }

void isolate_node(Drawing& drawing) {
  const std::string& host = any_node(drawing).host;
  Fault& cut = drawing.add(net_partition, host);
  cut.lasts = health_span(drawing, 100, 300);
  cut.separation.direction =
      drawing.one_of({CutDirection::both, CutDirection::incoming, CutDirection::outgoing});
}

void fail_handover(Drawing& drawing) {
  const Volume& volume = volume_of(drawing);
  Fault& cut = drawing.add(net_partition, volume.home.host);
  cut.lasts = health_span(drawing, 200, 300);
  using enum FenceStep;
  const FenceStep step = drawing.one_of({enrol, stop_process, unmount, release, claim, mark});
  const Volume::Node& node = state_of(step) == FenceState::demoting ? volume.home : volume.shadow;
  const FaultKind kind = drawing.one_of({process_kill, host_power_loss, process_pause, disk_hang});
  add_long(drawing, kind, node.prober).when = at(step);
}

void flap_link(Drawing& drawing) {
  for (int times = drawing.one_of({1, 1, 2, 4}); times > 0; --times) {
    Fault& cut = drawing.add(net_partition, volume_of(drawing).home.host);
    cut.lasts = health_span(drawing, 40, 70);
    drawing.afterwards();
  }
}

void stop_name_servers(Drawing& drawing) {
  const Duration lasts = health_span(drawing, 150, 300);
  for (const Member& member : drawing.arena().members) {
    if (member.role != "nameserver") continue;
    const FaultKind kind = drawing.one_of({process_kill, process_pause});
    drawing.add(kind, member.name).lasts = lasts;
  }
}

}  // namespace drydock::faults::fence_episodes
