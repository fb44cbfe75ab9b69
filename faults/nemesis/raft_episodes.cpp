#include "faults/nemesis/raft_episodes.hpp"

namespace drydock::faults::raft_episodes {
namespace {

std::vector<const Member*> group_members(const Drawing& drawing) {
  std::vector<const Member*> members;
  for (const Member& member : drawing.arena().members) {
    if (member.is_broker() && member.group == drawing.broker().group) members.push_back(&member);
  }
  return members;
}

const Member& any_group_member(Drawing& drawing) {
  const std::vector<const Member*> members = group_members(drawing);
  return *members[drawing.random().below(members.size())];
}

FaultKind any_failure(Drawing& drawing) {
  return drawing.one_of(
      {FaultKind::process_kill, FaultKind::host_power_loss, FaultKind::net_partition});
}

// An election takes 4 to 11 s.
Duration election_span(Drawing& drawing) {
  return Duration::ms(drawing.random().between(6'000, 14'000));
}

}  // namespace

void crash_majority(Drawing& drawing) {
  const FaultKind kind = drawing.one_of({FaultKind::process_kill, FaultKind::host_power_loss});
  const Member* const spared = drawing.random().chance(1, 2) ? &any_group_member(drawing) : nullptr;
  for (const Member* const member : group_members(drawing)) {
    if (member != spared) drawing.add(kind, member->name);
  }
}

void crash_at_election(Drawing& drawing) {
  const FaultKind failure = any_failure(drawing);
  const Duration span = election_span(drawing);
  drawing.add(failure, drawing.broker().name).lasts = span;
  const EventName event = drawing.one_of(
      {EventName::raft_role_changed, EventName::broker_role_changed, EventName::ha_log_truncated});
  const AtEvent when{event,
                     1 + drawing.random().below(event == EventName::raft_role_changed ? 6 : 2)};
  const FaultKind crash = drawing.one_of({FaultKind::process_kill, FaultKind::host_power_loss});
  drawing.add(crash, any_group_member(drawing).name).when = when;
}

void replace_leader_while_one_lags(Drawing& drawing) {
  const Member* const follower = drawing.any("slave");
  if (follower == nullptr) return;
  const FaultKind absence = any_failure(drawing);
  drawing.add(absence, follower->name);
  drawing.meanwhile();
  const FaultKind failure = any_failure(drawing);
  const Duration span = election_span(drawing);
  drawing.add(failure, drawing.master_of(*follower).name).lasts = span;
}

void lose_unsynced_entries(Drawing& drawing) {
  const Duration span = drawing.span();
  for (const Member* const member : group_members(drawing)) {
    Fault& hang = drawing.add(FaultKind::disk_hang, member->name);
    hang.trouble.part = DiskPart::all;
    hang.lasts = span;
  }
  drawing.meanwhile();
  for (const Member* const member : group_members(drawing))
    drawing.add(FaultKind::host_power_loss, member->name);
}

void outrun_follower(Drawing& drawing) {
  const Member* const follower = drawing.any("slave");
  if (follower == nullptr) return;
  const Duration span = Duration::ms(drawing.random().between(10'000, 18'000));
  for (const Member* const member : group_members(drawing)) {
    Fault& fault = drawing.add(member == follower ? FaultKind::process_kill : FaultKind::disk_fill,
                               member->name);
    fault.lasts = span;
    // At this level, files are deleted and sends are still taken.
    if (member != follower) fault.trouble.used_percent = 87;
  }
}

void lose_member(Drawing& drawing) {
  const FaultKind kind =
      drawing.one_of({FaultKind::host_destroy, FaultKind::host_destroy, FaultKind::disk_wipe});
  drawing.add(kind, any_group_member(drawing).name);
}

}  // namespace drydock::faults::raft_episodes
