#include "scenarios/src/ha/controller/election_log.hpp"

#include <algorithm>
#include <array>

namespace drydock::scenarios {
namespace {

// In the order of ExclusionReason.
constexpr std::array kExclusionReasons = {"disconnected", "lagging", "never-connected"};
// The event has one bit for each of these ids.
constexpr std::int64_t kMemberBits = 63;

}  // namespace

// The controller's event can be missing, if it failed right after the commit.
reports::Election& ElectionLog::election_of(const std::string& broker, std::int64_t epoch,
                                            std::int64_t now_ns) {
  for (reports::Election& known : all_.elections) {
    if (known.epoch == epoch && known.broker == broker) return known;
  }
  const auto inactive = inactive_ns_.find(master_);
  const std::int64_t detected_ns = inactive == inactive_ns_.end() ? now_ns : inactive->second;
  return all_.elections.emplace_back(reports::Election{broker, epoch, detected_ns, now_ns});
}

void ElectionLog::elected(const std::string& broker, std::int64_t epoch, std::int64_t now_ns) {
  election_of(broker, epoch, now_ns);
}

void ElectionLog::broker_event(const std::string& broker, EventName name, std::int64_t a,
                               std::int64_t b, std::int64_t now_ns) {
  if (name == EventName::broker_identified) {
    std::erase_if(names_, [&broker](const auto& entry) { return entry.second == broker; });
    names_[a] = broker;
  }
  if (name == EventName::broker_role_changed && b == 0) became_master(broker, a, now_ns);
  if (name == EventName::ha_exclusion_proposed && broker == master_) {
    proposed_.try_emplace(names_[a], static_cast<ExclusionReason>(b));
  }
  if (name == EventName::ha_sync_state_set_changed && a > set_epoch_) {
    set_epoch_ = a;
    set_changed(broker, b, now_ns);
  }
}

std::optional<std::int64_t> ElectionLog::id_of(const std::string& broker) const {
  for (const auto& [id, name] : names_) {
    if (name == broker) return id;
  }
  return std::nullopt;
}

void ElectionLog::became_master(const std::string& broker, std::int64_t epoch,
                                std::int64_t now_ns) {
  reports::Election& election = election_of(broker, epoch, now_ns);
  if (election.serving_ns < 0) election.serving_ns = now_ns;
  masters_[epoch].insert(broker);
  inactive_ns_.erase(broker);
  if (epoch < epoch_) return;
  epoch_ = epoch;
  master_ = broker;
}

void ElectionLog::set_changed(const std::string& master, std::int64_t member_bits,
                              std::int64_t now_ns) {
  std::set<std::string> members;
  for (const auto& [id, name] : names_) {
    if (id >= 0 && id < kMemberBits && ((member_bits >> id) & 1) != 0) members.insert(name);
  }
  for (reports::Exclusion& open : all_.exclusions) {
    if (open.ended_ns < 0 && members.contains(open.broker)) open.ended_ns = now_ns;
  }
  for (const std::string& former : members_) {
    if (members.contains(former)) continue;
    const auto proposal = proposed_.find(former);
    const bool by_master = master == master_ && proposal != proposed_.end();
    const char* const reason =
        by_master ? kExclusionReasons.at(static_cast<std::size_t>(proposal->second)) : "election";
    all_.exclusions.push_back({former, reason, now_ns});
  }
  std::erase_if(proposed_,
                [&members](const auto& entry) { return !members.contains(entry.first); });
  members_ = std::move(members);
  alone_[now_ns] = members_.size() == 1;
}

void ElectionLog::report_if_never_joined(const std::string& broker,
                                         reports::FailoverReport& report) const {
  const bool has_left =
      std::ranges::count(all_.exclusions, broker, &reports::Exclusion::broker) > 0;
  if (members_.empty() || is_member(broker) || has_left) return;
  report.exclusions.push_back({broker, "never-joined", alone_.begin()->first});
}

void ElectionLog::report(std::int64_t begin_ns, std::int64_t end_ns,
                         reports::FailoverReport& report) const {
  for (const reports::Election& election : all_.elections) {
    if (election.elected_ns > begin_ns) report.elections.push_back(election);
  }
  for (const reports::Exclusion& exclusion : all_.exclusions) {
    if (exclusion.began_ns > begin_ns) report.exclusions.push_back(exclusion);
  }
  for (auto change = alone_.begin(); change != alone_.end(); ++change) {
    const auto next = std::next(change);
    const std::int64_t until_ns = next == alone_.end() ? end_ns : std::min(next->first, end_ns);
    const std::int64_t length_ns = until_ns - std::max(change->first, begin_ns);
    if (change->second && length_ns > 0) report.single_copy_ns += length_ns;
  }
  report.shared_epochs +=
      std::ranges::count_if(masters_, [](const auto& entry) { return entry.second.size() > 1; });
}

}  // namespace drydock::scenarios
