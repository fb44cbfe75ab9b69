#include "reports/delivery/step_accounts.hpp"

#include <map>

namespace drydock::reports {
namespace {

// A step endangers the messages that were acknowledged just before it.
constexpr std::int64_t kBeforeStepNs = 5'000'000'000;
constexpr std::int64_t kUnreadAfterNs = 60'000'000'000;

void add_to_step(const std::vector<Account>& accounts, UpgradeStep& step) {
  std::set<std::string> counted;  // Each consumer group of a topic has the same loss.
  for (const Account& account : accounts) {
    if (counted.insert(account.topic).second) step.lost += account.lost;
    step.skipped += account.skipped;
    step.unread += account.overdue;
    if (account.lost + account.skipped + account.overdue > 0) step.topics.insert(account.topic);
  }
}

}  // namespace

void account_for_steps(const AccountFacts& facts, RunResult& run) {
  std::map<std::int64_t, UpgradeStep*> by_time;
  for (UpgradeStep& step : run.steps) {
    const std::int64_t began_ns = run.faults.at(step.fault).began_ns;
    if (began_ns >= 0) by_time[began_ns - kBeforeStepNs] = &step;
  }
  if (by_time.empty()) return;
  std::vector<std::uint64_t> lost = facts.lost;
  lost.insert(lost.end(), facts.store.dropped.begin(), facts.store.dropped.end());
  AccountFacts part{facts.history, facts.store,  facts.deliveries, facts.skips,
                    lost,          facts.groups, facts.held_ns,    facts.ended_ns - kUnreadAfterNs};
  for (const auto& entry : by_time) {
    part.selects = [&](const SendRecord& send) {
      const auto later = by_time.upper_bound(send.completed_ns + facts.held_ns.at(send.producer));
      return (later == by_time.begin() ? later : std::prev(later))->second == entry.second;
    };
    add_to_step(account_for_messages(part), *entry.second);
  }
}

}  // namespace drydock::reports
