#include "reports/diagnosis/failed_sends.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <initializer_list>
#include <numeric>
#include <optional>

#include "reports/diagnosis/blame.hpp"
#include "reports/diagnosis/broker_waits.hpp"
#include "reports/diagnosis/cold_reads.hpp"

namespace drydock::reports {
namespace {

// A shorter wait does not make a send fail; RocketMQ's shortest limit is waitTimeMillsInSendQueue.
constexpr std::int64_t kFailingWaitNs = 200'000'000;

// Returns the longest wait of a broker that can have made these sends fail, or an empty string.
std::string wait_during(const FailedSends& sends, const RunResult& run) {
  return longest_broker_wait(run, {.longest_ns = kFailingWaitNs, .until_ns = sends.last_ns});
}

// A trouble must have begun in the first half of these failures. A start can only fail after the
// broker has been down for a while.
std::optional<RootCause> first_trouble(const FailedSends& sends, const RunResult& run,
                                       std::initializer_list<TroubleKind> kinds) {
  for (const Trouble& trouble : run.health.troubles) {
    const std::int64_t latest_ns = trouble.kind == TroubleKind::failed_start
                                       ? sends.last_ns
                                       : std::midpoint(sends.first_ns, sends.last_ns);
    if (trouble.first_ns <= latest_ns && std::ranges::contains(kinds, trouble.kind))
      return cause_of(trouble, run);
  }
  return std::nullopt;
}

bool is_before_faults(std::int64_t time_ns, const RunResult& run) {
  return !run.faults.empty() && std::ranges::none_of(run.faults, [time_ns](const FaultFact& fault) {
    return fault.began_ns >= 0 && fault.began_ns <= time_ns;
  });
}

// A proxy keeps routes too, and a run does not show which of them was out of date.
std::string route_of(const FailedSends& sends) {
  return sends.through_proxy ? "the route of the proxy or of the client" : "the client's route";
}

// A proxy uses a broker's codes for refusals of its own. A broker's remark contains `words`.
bool is_from_broker(const FailedSends& sends, std::string_view words) {
  return !sends.through_proxy || sends.remark.empty() || sends.remark.contains(words);
}

// Access control refuses a send with the same code as a read-only broker or topic.
bool shows_read_only(const FailedSends& sends) {
  return sends.remark.contains("sending message is forbidden") ||
         sends.remark.contains("does not allow writes");
}

// Sends that a server refused before any fault, or that never worked, need no fault to go on
// failing. Missing copies are different, because they are usual until a slave has connected.
bool needs_no_fault(const FailedSends& sends, const RunResult& run) {
  if (!unwritten_topic(sends, run).empty()) return true;
  const bool lasts =
      run.loss.acked == 0 || (got_response(sends) && !sends.status.contains("slave"));
  return lasts && preceded_faults(sends, run) && wait_during(sends, run).empty();
}

RootCause cause_of_missing_copy(const FailedSends& sends, const RunResult& run) {
  using enum TroubleKind;
  const auto root = first_trouble(
      sends, run, {stranded_slave, diverged_slave, failed_write, failed_start, second_master});
  constexpr std::int64_t kCatchUpNs = 3'000'000'000;
  const std::int64_t joined_ns = run.health.slaves_joined_ns;
  const bool ended_on_joining = joined_ns >= 0 && sends.last_ns <= joined_ns + kCatchUpNs;
  if (!root && ended_on_joining &&
      !any_fault(suspects_until(run, sends.last_ns), run, &FaultFact::breaks)) {
    return {Cause::cold_start, "the load began before a slave had connected", false};
  }
  return root.value_or(
      RootCause{Cause::missing_copy, sends.status == "slave-not-available"
                                         ? "too few slaves were available"
                                         : "too few slaves confirmed a copy in time"});
}

RootCause cause_of_waiting(Cause cause, const FailedSends& sends, const RunResult& run) {
  const std::string wait = wait_during(sends, run);
  if (auto root = first_trouble(sends, run, {TroubleKind::failed_write})) return *root;
  if (auto root = cold_reads_between(sends.first_ns, sends.last_ns, run)) return *root;
  // A flush can also time out on a fast disk, as when the broker was frozen.
  const FaultIndices suspects = suspects_of(sends, run);
  const auto stops = [](const FaultFact& fault) { return stops_a_process(&fault); };
  if (wait.empty() &&
      (suspects.empty() ? cause == Cause::slow_disk : any_fault(suspects, run, stops)))
    return {};
  if (!wait.empty()) return {cause, wait};
  // A master gives this remark for a slow append, and for an empty pool.
  return {cause, sends.remark.contains("REJECTREQUEST")
                     ? "the broker could not keep up, or its transient pool had no free buffer"
                     : "the broker could not keep up"};
}

// These sends got no response at all.
RootCause cause_of_silence(const FailedSends& sends, const RunResult& run) {
  using enum TroubleKind;
  if (!run.oom_kills.empty() && run.oom_kills.front().time_ns <= sends.last_ns) {
    return {Cause::out_of_memory, "the OOM killer ended " + run.oom_kills.front().process, false};
  }
  if (!run.refused_opens.empty()) {
    return {Cause::out_of_files,
            run.refused_opens.front().process + " had reached its limit of open files", false};
  }
  if (auto root = first_trouble(sends, run, {process_death, failed_start})) return *root;
  const FaultIndices suspects = suspects_of(sends, run);
  const auto drains = [](const FaultFact& fault) {
    return fault.kind == "operator.wipe-write-permission";
  };
  if (every_fault(suspects, run, drains)) {
    return {Cause::no_permission, "the topic was read-only"};
  }
  if (sends.status == "no-route" && suspects.empty()) {
    return {Cause::missing_topic, "no broker had registered the topic as writable"};
  }
  // A client's time-out ends a send just before the master would report FLUSH_SLAVE_TIMEOUT. It
  // also closes the connection, which ends the other sends on it.
  if (sends.status != "timed-out" && sends.status != "connection-lost") {
    return {};
  }
  const auto copy_waits = static_cast<std::size_t>(RunProperty::copy_wait_lasts_to_deadline);
  if (run.properties.at(copy_waits).checked * 2 >= sends.count) {
    return cause_of_missing_copy(sends, run);
  }
  const bool waited =
      !wait_during(sends, run).empty() || cold_reads_between(sends.first_ns, sends.last_ns, run);
  if (waited && !any_fault(suspects, run, std::not_fn(hits_storage))) {
    return cause_of_waiting(Cause::slow_disk, sends, run);
  }
  return {};
}

}  // namespace

std::string unwritten_topic(const FailedSends& sends, const RunResult& run) {
  const auto found = std::ranges::find_if(run.accounts, [&](const Account& account) {
    const auto first = sends.first_ns_by_topic.find(account.topic);
    return account.acked == 0 && first != sends.first_ns_by_topic.end() &&
           is_before_faults(first->second, run);
  });
  return found == run.accounts.end() || run.loss.acked == 0 ? "" : found->topic;
}

bool preceded_faults(const FailedSends& sends, const RunResult& run) {
  return is_before_faults(sends.first_ns, run);
}

bool is_unrelated_to_faults(const FailedSends& sends, const RunResult& run) {
  return run.fault_took_effect() && std::ranges::all_of(run.faults, [&](const FaultFact& fault) {
           if (fault.began_ns < 0) return true;
           const std::optional<std::int64_t> since_ack_ns =
               fault.reach.value_or(FaultReach()).since_ack_ns;
           return since_ack_ns && sends.first_ns < fault.began_ns - *since_ack_ns &&
                  (sends.last_ns < fault.began_ns || needs_no_fault(sends, run));
         });
}

bool got_response(const FailedSends& sends) {
  constexpr auto kUnanswered = std::to_array<std::string_view>(
      {"none", "timed-out", "connection-lost", "cancelled", "not-connected", "not-sent-in-time",
       "no-route", "no-broker"});
  return std::ranges::count(kUnanswered, sends.status) == 0;
}

FaultIndices suspects_of(const FailedSends& sends, const RunResult& run) {
  if (needs_no_fault(sends, run)) return {};
  return suspects_until(run, sends.last_ns,
                        got_response(sends) ? Suspects::beyond_producers : Suspects::all);
}

RootCause cause_of(const FailedSends& sends, const RunResult& run) {
  using enum TroubleKind;
  const std::string& status = sends.status;
  if (status == "message-illegal" && is_from_broker(sends, "length")) {
    return {Cause::message_too_large,
            "the messages are larger than maxMessageSize or than a CommitLog file", false};
  }
  if (status == "topic-not-exist" && is_from_broker(sends, "apply first")) {
    return {Cause::missing_topic, "the master does not have the topic"};
  }
  if (status == "no-permission" && shows_read_only(sends)) {
    return {Cause::no_permission, "the broker or topic was read-only"};
  }
  if (status == "flush-slave-timeout" || status == "slave-not-available") {
    return cause_of_missing_copy(sends, run);
  }
  if (status == "flush-disk-timeout") return cause_of_waiting(Cause::slow_disk, sends, run);
  // In most releases, a slave rejects a send with the same code as a busy master.
  const bool met_slave = sends.remark.contains("a slave stores no messages");
  if ((met_slave || (status == "system-busy" && wait_during(sends, run).empty())) && run.failover &&
      !run.failover->elections.empty() && !preceded_faults(sends, run)) {
    // Clients ask for their routes every 30 s. Only RocketMQ's own master can refuse sends for
    // good.
    const Election& last = run.failover->elections.back();
    // No route leads to a master before one serves.
    if (last.serving_ns < 0 || last.serving_ns - sends.first_ns > sends.last_ns - last.serving_ns) {
      return {Cause::bare_fault, run.failover->elections.size() == 1
                                     ? "the group had no master for most of that time"
                                     : ""};
    }
    const bool outlasts_route = run.missing_probes.contains(Probe::engine_events) &&
                                sends.last_ns - last.serving_ns > 60'000'000'000;
    return {Cause::bare_fault,
            outlasts_route ? "the new master had no free buffer in its transient pool, or " +
                                 route_of(sends) + " was never renewed"
                           : route_of(sends) + " still named a former master"};
  }
  if (met_slave) return {Cause::bare_fault, "the broker that got the sends was no master"};
  const auto is_earlier_demotion = [&sends](const FaultFact& fault) {
    return fault.kind == "operator.demote" && fault.began_ns >= 0 &&
           fault.began_ns <= sends.first_ns;
  };
  if (status == "system-busy" && std::ranges::any_of(run.faults, is_earlier_demotion) &&
      wait_during(sends, run).empty())
    return {Cause::bare_fault, route_of(sends) + " still named a former master"};
  if (status == "system-busy" || sends.remark.contains("BUSY")) {
    return cause_of_waiting(Cause::broker_busy, sends, run);
  }
  if (!got_response(sends)) return cause_of_silence(sends, run);
  if (auto root = first_trouble(sends, run, {disk_full, failed_write})) return *root;
  for (const auto& [broker, percent] : run.health.disk_used_percent) {
    if (percent == 100)
      return {Cause::disk_full, fmt::format("the disk of {} was full", broker), false};
  }
  // The gRPC client refuses some messages itself, so the remark need not be a server's.
  const std::string error = sends.remark.substr(0, sends.remark.find_last_not_of('.') + 1);
  return {Cause::bare_fault, error.empty() ? "" : "of this error: " + error};
}

}  // namespace drydock::reports
