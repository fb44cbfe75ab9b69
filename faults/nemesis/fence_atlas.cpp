#include "faults/nemesis/fence_atlas.hpp"

#include <algorithm>

#include "faults/plan/catalogue.hpp"

namespace drydock::faults {
namespace {

using enum FaultKind;

// It leaves no mount behind that its node does not take down in time, and no command under way.
bool is_clean(const Fault& fault) {
  return fault.kind == host_power_loss || fault.kind == host_panic || fault.kind == fence_forget ||
         fault.kind == fence_unregister || fault.kind == clock_step ||
         entry_of(fault.kind).subject == Subject::links;
}

bool may_stay_in_doubt(const Volume& volume) { return volume.claims_wait && !volume.quiesce; }

// Whether the link stays cut until everything that was on it has landed.
bool outlasts_late_writes(const Fault& cut, const Plan& plan, const Arena& arena) {
  const auto* const at = std::get_if<AtTime>(&cut.when);
  const Duration late_by = cut.trouble.late_by;
  if (std::ranges::count(plan.faults, disk_slow, &Fault::kind) > 0) return false;
  if (late_by == Duration()) return true;
  if (at == nullptr || at->since_armed + late_by >= arena.inject + arena.hold) return false;
  const auto has_one_link = [](const Volume& volume) { return volume.links == 1; };
  return cut.lasts.value_or(Duration::max()) > late_by &&
         std::ranges::all_of(arena.volumes, has_one_link);
}

// Factors multiply, and a broker may move to any host.
std::int64_t slowness_of(const Plan& plan) {
  std::int64_t factor = 1;
  for (const Fault& fault : plan.faults) {
    if (fault.kind == disk_slow)
      factor = std::min(factor * fault.trouble.factor, kSlowerAtMost + 1);
  }
  return factor;
}

// Empty if no fence is needed that the design lacks.
std::string why_unsafe(const Fault& fault, const Plan& plan, const Arena& arena) {
  switch (fault.kind) {
    case disk_destroy: return "the only copy is on the shared disk";
    case disk_flush_lie: return "nothing repairs what disk.flush-lie destroys";
    case fs_defragment: return "the blocks of the leases may become another file's";
    case fence_forget:
      if (std::ranges::all_of(plan.faults, is_clean)) return "";
      return "a disk that lost its reservation accepts writes from the old master";
    case fence_new_identity:
      if (std::ranges::none_of(arena.volumes, may_stay_in_doubt) ||
          std::ranges::count(plan.faults, disk_cut, &Fault::kind) == 0)
        return "";
      return "no claim waits for the late writes of an identifier that is no longer registered";
    case disk_slow:
      if (slowness_of(plan) <= kSlowerAtMost) return "";
      return "a disk may be so slow that its commands outlast the fault, and any time to quiesce";
    case cache_dirty:
      if (fault.when == Trigger(AtTime{}) &&
          std::ranges::count(plan.faults, host_pause, &Fault::kind) == 0)
        return "";
      return "pages that become dirty after the first purge reach the disk";
    case disk_cut:
      if (outlasts_late_writes(fault, plan, arena)) return "";
      return "no reservation keeps a late write from overtaking those of its own host";
    default: return "";
  }
}

std::string why_stuck(const Plan& plan, const Arena& arena) {
  const auto destroyed = std::ranges::find(plan.faults, host_destroy, &Fault::kind);
  if (destroyed == plan.faults.end()) return "";
  if (std::ranges::count(plan.faults, host_destroy, &Fault::kind) > 1)
    return "several hosts are permanently lost";
  const auto is_a_node = [&](const Volume& volume) {
    return volume.home.host == destroyed->on.value || volume.shadow.host == destroyed->on.value;
  };
  const auto goes_with_it = [&](const Member& member) {
    return !member.is_broker() && member.host == destroyed->on.value;
  };
  if (std::ranges::none_of(arena.volumes, is_a_node) ||
      std::ranges::any_of(arena.members, goes_with_it)) {
    return "a host without a shadow is permanently lost";
  }
  if (plan.faults.size() == 1 || std::ranges::none_of(arena.volumes, may_stay_in_doubt)) return "";
  return "without a quiesce time only the peer can settle a claim in doubt, and the peer is "
         "permanently lost";
}

}  // namespace

Suspensions suspended_with_fencing(const Plan& plan, const Arena& arena) {
  using enum Guarantee;
  Suspensions suspended;
  const auto suspend = [&suspended](std::initializer_list<Guarantee> guarantees,
                                    const std::string& reason) {
    if (reason.empty()) return;
    for (const Guarantee guarantee : guarantees) suspended.emplace(guarantee, reason);
  };
  for (const Fault& fault : plan.faults) {
    suspend({durability, delivery, integrity, progress, resumption},
            why_unsafe(fault, plan, arena));
    if (fault.kind == clock_step)
      suspend({resumption}, "a checkpoint holds timestamps from a clock that jumps");
    if (entry_of(fault.kind).subject == Subject::links) continue;
    if (!arena.clients_ask_for_routes)
      suspend({progress}, "a client knows only one host of its broker");
  }
  suspend({progress}, why_stuck(plan, arena));
  return suspended;
}

}  // namespace drydock::faults
