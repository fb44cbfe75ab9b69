#include "reports/diagnosis/broker_waits.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "reports/diagnosis/blame.hpp"
#include "reports/diagnosis/diagnosis.hpp"
#include "reports/record/numbers.hpp"
#include "reports/waits/waits.hpp"

namespace drydock::reports {
namespace {

bool is_of_slave(const WaitFact& wait, const RunResult& run) {
  const auto broker = std::ranges::find(run.replicas, wait.process, &ReplicaFacts::broker);
  return broker != run.replicas.end() && is_slave_at(*broker, run, wait.longest_began_ns);
}

}  // namespace

bool can_delay_sends(const WaitFact& wait, const RunResult& run) {
  // Linux keeps 15 bytes of a thread's name.
  constexpr auto kBackground =
      std::to_array<std::string_view>({"Flush", "StoreScheduled", "Reput", "BrokerControl",
                                       "PullMessage", "QueryMessage", "Timer", "TransactionFlus"});
  const auto broker = std::ranges::find(run.replicas, wait.process, &ReplicaFacts::broker);
  const auto is_worker = [&wait](std::string_view name) { return wait.worker.starts_with(name); };
  if (broker == run.replicas.end() || std::ranges::any_of(kBackground, is_worker)) return false;
  // A slave confirms a copy before it flushes it.
  return !is_of_slave(wait, run) || (run.health.waits_for_slave && !is_worker("GroupCommit"));
}

bool can_explain_outage(const WaitFact& wait, const RunResult& run) {
  if (!std::ranges::contains(run.replicas, wait.process, &ReplicaFacts::broker)) return true;
  if (!can_delay_sends(wait, run)) return false;
  // With a single fault, the waits show what it did.
  if (suspects_until(run, std::numeric_limits<std::int64_t>::max()).size() < 2 ||
      !run.fault_took_effect())
    return true;
  std::int64_t outage_ns = std::min(amount_of(Symptom::outage, run), time_waited_ns(run));
  for (const GroupReport& group : run.groups) outage_ns = std::max(outage_ns, group.outage_ns);
  return wait.total_ns >= outage_ns / 4 &&
         wait.longest_began_ns + wait.longest_ns >= run.fault()->began_ns;
}

std::string longest_broker_wait(const RunResult& run, const WaitLimits& limits) {
  // A master's wait is certain to delay sends, but another slave may stand in for one that waits.
  const auto rank = [&run](const WaitFact& wait) {
    return std::pair(!is_of_slave(wait, run), wait.longest_ns);
  };
  const WaitFact* longest = nullptr;
  for (const WaitFact& wait : run.waits) {
    // Only the time of the longest wait is known, so a later one counts if the others are long too.
    const bool is_in_time =
        wait.longest_began_ns <= limits.until_ns || wait.total_ns >= 2 * wait.longest_ns;
    if (wait.longest_ns < limits.longest_ns || wait.total_ns < limits.total_ns || !is_in_time ||
        !can_delay_sends(wait, run))
      continue;
    if (longest == nullptr || rank(wait) > rank(*longest)) longest = &wait;
  }
  if (longest == nullptr) return "";
  return fmt::format("{} waited up to {} for {}", longest->process,
                     duration_text(longest->longest_ns), describe(longest->place));
}

}  // namespace drydock::reports
