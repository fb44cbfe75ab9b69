#include "reports/delivery/step_accounts.hpp"

#include <algorithm>
#include <map>

namespace drydock::reports {
namespace {

// A step endangers the messages that were acknowledged just before it.
constexpr std::int64_t kBeforeStepNs = 5'000'000'000;
constexpr std::int64_t kUnreadAfterNs = 60'000'000'000;

using StepsByTime = std::map<std::int64_t, UpgradeStep*>;

std::vector<Account> accounts_of_step(AccountFacts facts, const StepsByTime& steps,
                                      const UpgradeStep& step) {
  facts.selects = [&](const SendRecord& send) {
    const auto later = steps.upper_bound(send.completed_ns + facts.held_ns.at(send.producer));
    return (later == steps.begin() ? later : std::prev(later))->second == &step;
  };
  return account_for_messages(facts);
}

}  // namespace

void account_for_steps(const AccountFacts& facts, RunResult& run) {
  StepsByTime all;
  StepsByTime of_brokers;  // Only these can lose a message.
  for (UpgradeStep& step : run.steps) {
    const FaultFact& fault = run.faults.at(step.fault);
    if (fault.began_ns < 0) continue;
    all[fault.began_ns - kBeforeStepNs] = &step;
    if (std::ranges::count(run.replicas, fault.target, &ReplicaFacts::broker) > 0)
      of_brokers[fault.began_ns - kBeforeStepNs] = &step;
  }
  if (all.empty()) return;
  std::vector<std::uint64_t> lost = facts.lost;
  lost.insert(lost.end(), facts.store.dropped.begin(), facts.store.dropped.end());
  const AccountFacts whole{
      facts.history, facts.store,  facts.deliveries, facts.skips,
      lost,          facts.groups, facts.held_ns,    facts.ended_ns - kUnreadAfterNs};
  for (UpgradeStep& step : run.steps) {
    // Each consumer group of a topic has the same loss.
    for (const Account& account :
         accounts_of_step(whole, of_brokers.empty() ? all : of_brokers, step)) {
      if (account.lost > 0 && step.topics.insert(account.topic).second) step.lost += account.lost;
    }
    for (const Account& account : accounts_of_step(whole, all, step)) {
      step.skipped += account.skipped;
      step.unread += account.overdue;
      if (account.skipped + account.overdue > 0) step.topics.insert(account.topic);
    }
  }
}

}  // namespace drydock::reports
