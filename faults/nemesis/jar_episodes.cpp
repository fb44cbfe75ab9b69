#include "faults/nemesis/jar_episodes.hpp"

#include <algorithm>
#include <array>

#include "engine/types/random_stream.hpp"
#include "faults/nemesis/drawing.hpp"

namespace drydock::faults {
namespace {

constexpr int kAimedCrashes = 2;

struct CallAim {
  std::string_view point;
  std::uint64_t occurrence_max;
};

// A new mapped file is empty until its resize.
constexpr auto kCallAims = std::to_array<CallAim>({
    {"file.resize:commitlog", 3},
    {"file.resize:consumequeue", 6},
    {"file.resize:/000", 10},
    {"file.resize", 20},
    {"file.sync:commitlog", 30},
    {"file.sync:consumequeue", 10},
    {"file.sync:checkpoint", 3},
    {"file.sync", 200},
    {"file.write:consumequeue", 30},
    {"file.write:config", 20},
    {"file.rename", 10},
    {"file.remove", 4},
});

// The jars log these events. Crashes at the others happen at a system call instead.
constexpr std::array kLoggedTriggers = {
    EventName::store_file_deleted, EventName::store_recovery_finished,
    EventName::ha_slave_connected, EventName::broker_role_changed};

Harshness harshness_of(const Fault& fault) {
  switch (fault.kind) {
    case FaultKind::host_power_loss:
    case FaultKind::host_panic:
    case FaultKind::disk_error:
    case FaultKind::fs_read_only: return Harshness::power_losses;
    case FaultKind::process_kill:
    case FaultKind::operator_restart:
    case FaultKind::disk_wipe:
    case FaultKind::host_destroy: return Harshness::kills;
    default: return Harshness::stalls;
  }
}

bool is_abrupt_end(const Fault& fault) {
  return fault.kind == FaultKind::process_kill || fault.kind == FaultKind::host_power_loss ||
         fault.kind == FaultKind::host_panic;
}

bool is_on_broker(const Fault& fault, const Arena& arena) {
  return std::ranges::any_of(arena.members, [&fault](const Member& member) {
    return member.is_broker() && member.name == fault.on.value;
  });
}

FaultKind worst_crash(Harshness harshness) {
  return harshness == Harshness::kills ? FaultKind::process_kill : FaultKind::host_power_loss;
}

bool has_model_trigger(const Fault& fault) {
  if (const auto* const at = std::get_if<AtCrashPoint>(&fault.when))
    return !is_of_fencing(at->point);
  const auto* const event = std::get_if<AtEvent>(&fault.when);
  return event != nullptr && std::ranges::count(kLoggedTriggers, event->name) == 0;
}

void aim_at_call(Fault& fault, const Arena& arena, RandomStream& random) {
  const CallAim& aim = kCallAims.at(random.below(kCallAims.size()));
  std::string point(aim.point);
  // DLedger keeps its log in another directory.
  if (arena.raft && point.ends_with(":commitlog"))
    point = point.substr(0, point.find(':')) + ":/data/0";
  fault.when = AtCrashPoint{.occurrence = 1 + random.below(aim.occurrence_max),
                            .own_name = PointName(point)};
}

void adapt_to_jars(std::vector<Fault>& episode, const Arena& arena, Harshness harshness,
                   RandomStream& random) {
  for (Fault& fault : episode) {
    const bool on_broker = is_on_broker(fault, arena);
    if (harshness == Harshness::kills && on_broker && is_abrupt_end(fault))
      fault.kind = FaultKind::process_kill;
    if (harshness_of(fault) > harshness) return episode.clear();
    const bool alone = episode.size() == 1;
    const bool can_aim = alone && (is_abrupt_end(fault) || fault.kind == FaultKind::disk_hang);
    if (on_broker && (has_model_trigger(fault) || (can_aim && random.chance(1, 2))))
      aim_at_call(fault, arena, random);
    // Most of RocketMQ's time-outs and periodic checks need several seconds.
    if (alone && fault.lasts && fault.kind != FaultKind::load_burst && !is_abrupt_end(fault) &&
        random.chance(2, 3))
      fault.lasts = std::max(*fault.lasts, Duration::ms(random.between(3'000, 20'000)));
  }
}

// A crash just before a system call, or while the disk has hung since that call. The second form
// must be the first episode of its plan.
std::vector<Fault> aimed_crash(const Arena& arena, Harshness harshness, bool hangs_first,
                               RandomStream& random) {
  Drawing drawing(arena, random);
  const std::string& broker = drawing.broker().name;
  if (hangs_first) {
    Fault& hang = drawing.add(FaultKind::disk_hang, broker);
    hang.trouble.part = DiskPart::all;
    hang.lasts = Duration::s(2);
    aim_at_call(hang, arena, random);
  }
  Fault& crash = drawing.add(worst_crash(harshness), broker);
  if (hangs_first) {
    crash.when = AfterFault{.delay = Duration::ms(random.between(100, 1'900))};
  } else {
    aim_at_call(crash, arena, random);
  }
  return drawing.take();
}

// A release may never make the calls at which the crashes aim. The run would then be wasted.
void ensure_timed_crash(Plan& plan, const Arena& arena, FaultKind kind, RandomStream& random) {
  const auto is_certain = [&](const Fault& fault) {
    return is_abrupt_end(fault) && is_on_broker(fault, arena) &&
           std::holds_alternative<AtTime>(fault.when);
  };
  if (std::ranges::any_of(plan.faults, is_certain)) return;
  Drawing drawing(arena, random);
  Plan longer = plan;
  Fault& crash = longer.faults.emplace_back(drawing.add(kind, drawing.broker().name));
  if (kind != FaultKind::process_kill) crash.parameters.first = draw_early_steps(random);
  if (!suspends_more(suspended_by(longer, arena), suspended_by(plan, arena)))
    plan = std::move(longer);
}

}  // namespace

DrawnPlan draw_jar_faults(const Arena& arena, Limits limits, Harshness harshness,
                          std::uint64_t seed) {
  RandomStream random(seed, "nemesis/jars");
  const std::int64_t episodes =
      harshness == Harshness::stalls ? random.between(4, 6) : random.between(3, 5);
  const bool keeps_delays = random.chance(3, 4);
  // Before a full disk, every broker must run for a minute, and again after a restart.
  const bool fills = harshness == Harshness::stalls &&
                     random.chance(1, std::ranges::count_if(arena.members, &Member::is_broker));
  int aimed = 0;
  const auto adapt = [&](std::vector<Fault>& episode) {
    if (harshness != Harshness::stalls && aimed < kAimedCrashes) {
      const bool hangs_first = aimed++ == 0 && random.chance(1, 2);
      episode = aimed_crash(arena, harshness, hangs_first, random);
      return;
    }
    if (keeps_delays && std::ranges::any_of(episode, disturbs_delays)) episode.clear();
    if (!fills && std::ranges::count(episode, FaultKind::disk_fill, &Fault::kind) > 0)
      episode.clear();
    adapt_to_jars(episode, arena, harshness, random);
  };
  DrawnPlan drawn = draw_dense_faults(arena, limits, seed, episodes, adapt);
  if (harshness != Harshness::stalls)
    ensure_timed_crash(drawn.plan, arena, worst_crash(harshness), random);
  return drawn;
}

bool disturbs_delays(const Fault& fault) {
  return fault.kind == FaultKind::clock_step || fault.kind == FaultKind::clock_drift ||
         fault.kind == FaultKind::operator_free_disk;
}

bool may_lose_messages(const Plan& plan, const Arena& arena) {
  const bool store_moves = !arena.volumes.empty() || !arena.kubernetes.nodes.empty() ||
                           !arena.file_service.clients.empty();
  if (store_moves && !arena.sync_flush) return true;
  return std::ranges::any_of(plan.faults, [&arena](const Fault& fault) {
    const bool loses_memory = harshness_of(fault) == Harshness::power_losses ||
                              (arena.transient_pool && fault.kind == FaultKind::process_kill);
    const bool fails_over = arena.has_elections() || fault.kind == FaultKind::operator_promote;
    return (loses_memory && !arena.sync_flush) || (fails_over && arena.copies < 2);
  });
}

}  // namespace drydock::faults
