#include "engine/replication/autoswitch/sync_state_set.hpp"

#include <algorithm>
#include <utility>

namespace drydock {

bool SyncStateSet::install(const ReplicaIds& members, std::int32_t epoch) {
  if (epoch <= epoch_) return false;
  epoch_ = epoch;
  awaited_ = members_ = members;
  dropped_ = false;
  to_add_.clear();
  std::erase_if(to_remove_, [this](std::int64_t id) { return !members_.contains(id); });
  unsent_ = !to_remove_.empty();
  return true;
}

void SyncStateSet::caught_up(std::int64_t id, MonotonicTime time) {
  MonotonicTime& latest = caught_up_.try_emplace(id, time).first->second;
  latest = std::max(latest, time);
}

void SyncStateSet::propose_to_add(std::int64_t id) {
  if (members_.contains(id)) return;
  to_add_.insert(id);
  to_remove_.erase(id);
  awaited_.insert(id);
  unsent_ = true;
}

bool SyncStateSet::propose_to_remove(std::int64_t id) {
  to_add_.erase(id);
  if (!members_.contains(id)) return false;
  to_remove_.insert(id);
  to_add_.clear();
  if (!ends_proposals_) awaited_ = members_;
  unsent_ = true;
  return true;
}

void SyncStateSet::drop(std::int64_t id) {
  members_.erase(id);
  awaited_.erase(id);
  dropped_ = true;
}

std::map<std::int64_t, ExclusionReason> SyncStateSet::check(std::int64_t self, MonotonicTime now,
                                                            Duration limit) {
  std::map<std::int64_t, ExclusionReason> late;
  to_add_.clear();
  to_remove_.clear();
  for (const std::int64_t id : members_) {
    const auto seen = caught_up_.find(id);
    if (id == self || (seen != caught_up_.end() && now - seen->second <= limit)) continue;
    late[id] =
        seen == caught_up_.end() ? ExclusionReason::never_connected : ExclusionReason::lagging;
  }
  for (const auto& [id, reason] : late) propose_to_remove(id);
  unsent_ = !late.empty() || dropped_ || (ends_proposals_ && awaited_ != members_);
  return late;
}

std::optional<ReplicaIds> SyncStateSet::take_proposal() {
  if (!std::exchange(unsent_, false)) return std::nullopt;
  ReplicaIds proposal = members_;
  proposal.insert(to_add_.begin(), to_add_.end());
  for (const std::int64_t id : to_remove_) proposal.erase(id);
  return proposal;
}

}  // namespace drydock
