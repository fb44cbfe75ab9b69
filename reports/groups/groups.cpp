#include "reports/groups/groups.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "reports/groups/missed_sends.hpp"
#include "reports/loss/loss.hpp"
#include "reports/rto/rto.hpp"

namespace drydock::reports {
namespace {

struct GroupAck {
  std::int64_t invoked_ns;
  std::int64_t completed_ns;
};

// What one producer, or all, saw of a group. The acknowledgements are in the order of invocation.
struct GroupSends {
  std::vector<GroupAck> acks;
  std::vector<std::int64_t> failures_ns;  // When a send was invoked that the group failed.
  std::vector<std::int64_t> suspect_ns;   // An unusual silence after one of these is an outage.
};

struct GroupOutage {
  std::int64_t longest_ns = 0;
  bool ended = true;
  std::int64_t unnoticed_ns = 0;
};

// A group is expected to be silent for this long while the others get their sends.
constexpr std::int64_t kShortSilenceNs = 2'000'000'000;

// Returns the groups that have a broker or a host in a list such as "a, b-host".
std::set<std::int32_t> groups_among(std::string names, const RunResult& run) {
  FaultFact list;
  list.target = std::move(names);
  std::set<std::int32_t> groups;
  for (const ReplicaFacts& replica : run.replicas) {
    if (list.hits(replica.host) || list.hits(replica.broker)) groups.insert(replica.group);
  }
  return groups;
}

// A fault of links hits the groups on both sides. It hits all if it isolates a host without a
// broker, such as a client's.
bool fault_hits_group(const FaultFact& fault, const RunResult& run, std::int32_t group) {
  constexpr std::string_view kFrom = " from ";
  const std::size_t from = fault.target.find(kFrom);
  const std::set<std::int32_t> near = groups_among(fault.target.substr(0, from), run);
  if (near.contains(group) || from == std::string::npos) return near.contains(group);
  const std::string far = fault.target.substr(from + kFrom.size());
  return far == "all others" ? near.empty() : groups_among(far, run).contains(group);
}

// Returns the longest interval between two acknowledged sends that were invoked before `end_ns`.
std::int64_t usual_silence_ns(const std::vector<GroupAck>& acks, std::int64_t end_ns) {
  std::int64_t longest_ns = 0;
  for (std::size_t i = 1; i < acks.size() && acks[i].invoked_ns < end_ns; ++i) {
    longest_ns = std::max(longest_ns, acks[i].completed_ns - acks[i - 1].invoked_ns);
  }
  return longest_ns;
}

// Returns the longest time after `begin_ns` in which the group acknowledged no send.
std::int64_t longest_silence_ns(const std::vector<GroupAck>& acks, std::int64_t begin_ns,
                                std::int64_t end_ns) {
  std::int64_t longest_ns = 0;
  for (const GroupAck& ack : acks) {
    if (ack.invoked_ns <= begin_ns) continue;
    longest_ns = std::max(longest_ns, ack.completed_ns - begin_ns);
    begin_ns = ack.invoked_ns;
  }
  return std::max(longest_ns, end_ns - begin_ns);
}

GroupOutage outage_in(GroupSends sends, const RtoWindow& window) {
  GroupOutage outage;
  std::vector<GroupAck>& acks = sends.acks;
  const std::int64_t usual_ns = usual_silence_ns(acks, window.fault_ns);
  // From here on, each entry has the earliest completion among itself and all later sends.
  for (std::size_t i = acks.size(); i-- > 1;) {
    acks[i - 1].completed_ns = std::min(acks[i - 1].completed_ns, acks[i].completed_ns);
  }
  const auto count_if_longer = [&](std::int64_t began_ns, std::int64_t least_ns) {
    const auto next = std::ranges::upper_bound(acks, began_ns, {}, &GroupAck::invoked_ns);
    const bool ended = next != acks.end();
    const std::int64_t length_ns = (ended ? next->completed_ns : window.load_end_ns) - began_ns;
    if (length_ns <= least_ns) return;
    outage.longest_ns = std::max(outage.longest_ns, length_ns);
    outage.ended = outage.ended && ended;
  };
  for (const std::int64_t failure_ns : sends.failures_ns) count_if_longer(failure_ns, 0);
  if (acks.empty()) return outage;  // Nobody uses the group, or its failures have been counted.
  for (const std::int64_t time_ns : sends.suspect_ns) count_if_longer(time_ns, 2 * usual_ns);
  if (sends.suspect_ns.empty()) return outage;
  const std::int64_t silence_ns =
      longest_silence_ns(acks, std::ranges::min(sends.suspect_ns), window.load_end_ns);
  outage.unnoticed_ns = std::min(silence_ns, 2 * usual_ns);
  return outage;
}

// Returns true if the group acknowledged no send that was invoked after the last failed one.
bool ends_with_failure(const GroupSends& sends) {
  const auto is_last = [&sends](std::int64_t time_ns) {
    return sends.acks.empty() || time_ns >= sends.acks.back().invoked_ns;
  };
  return std::ranges::any_of(sends.failures_ns, is_last) ||
         std::ranges::any_of(sends.suspect_ns, is_last);
}

// One producer's acknowledgements do not end the outage of another, which may be cut off. A
// producer's own outage is known only until its last send.
void add_outage_of_producer(GroupSends sends, const History& history, std::uint32_t producer,
                            std::int64_t fault_ns, GroupReport& report) {
  if (sends.failures_ns.empty() && sends.suspect_ns.empty()) return;
  std::int64_t last_ns = fault_ns;
  for (const SendTimes& send : history.times_since(fault_ns)) {
    if (send.producer == producer) last_ns = std::max(last_ns, send.invoked_ns);
  }
  report.unserved_producers += ends_with_failure(sends);
  const GroupOutage outage = outage_in(std::move(sends), {fault_ns, last_ns});
  report.outage_ns = std::max(report.outage_ns, outage.longest_ns);
  report.unnoticed_ns = std::max(report.unnoticed_ns, outage.unnoticed_ns);
}

GroupSends sends_of_all(const std::map<std::uint32_t, GroupSends>& producers) {
  GroupSends all;
  for (const auto& [producer, own] : producers) {
    all.acks.append_range(own.acks);
    all.failures_ns.append_range(own.failures_ns);
  }
  std::ranges::stable_sort(all.acks, {}, &GroupAck::invoked_ns);
  return all;
}

void add_missed(const MissedSends& missed, GroupSends& sends) {
  sends.failures_ns.append_range(missed.series_ns);
  sends.suspect_ns.append_range(missed.suspect_ns);
}

using RetryTimeout = std::pair<std::uint32_t, std::int64_t>;  // A producer and a time.

// Returns for each group the retries that timed out there, in ascending order.
std::vector<std::vector<RetryTimeout>> retry_timeouts(const History& history, std::size_t groups) {
  std::vector<std::vector<RetryTimeout>> timeouts(groups);
  for (const SendRecord& send : history.sends) {
    if (send.attempts.size() < 2) continue;
    const AttemptRecord& last = send.attempts.back();
    if (last.broker < 0 || !last.timed_out) continue;
    timeouts[static_cast<std::size_t>(history.group_of(last))].emplace_back(send.producer,
                                                                            send.completed_ns);
  }
  for (auto& of_group : timeouts) std::ranges::sort(of_group);
  return timeouts;
}

// A client closes its connection after any time-out, also that of a retry with a millisecond left.
// Returns true if that ended the first attempt of `send`, which then says nothing about its group.
bool cut_off_by_retry(const SendRecord& send, const std::vector<RetryTimeout>& timeouts) {
  constexpr std::int64_t kSameMomentNs = 1'000'000;
  if (send.attempts.size() < 2 || !send.attempts[0].disconnected) return false;
  const std::int64_t ended_ns = send.invoked_ns + send.attempts[1].delay_ns;
  const auto timeout =
      std::ranges::lower_bound(timeouts, RetryTimeout(send.producer, ended_ns - kSameMomentNs));
  return timeout != timeouts.end() &&
         *timeout <= RetryTimeout(send.producer, ended_ns + kSameMomentNs);
}

// Sorts the sends by group and then by producer, and counts them. Failures before `first_fault_ns`
// do not count.
std::vector<std::map<std::uint32_t, GroupSends>> sends_by_group(const History& history,
                                                                const RunResult& run,
                                                                std::int64_t first_fault_ns,
                                                                std::vector<GroupReport>& reports) {
  std::vector<std::map<std::uint32_t, GroupSends>> sends(reports.size());
  const auto timeouts = retry_timeouts(history, reports.size());
  for (const SendRecord& send : history.sends) {
    const auto acked_by = static_cast<std::size_t>(history.group_of(send));
    if (send.outcome == SendOutcome::acked) {
      const StoreFacts& master = run.replicas.at(acked_by).store;
      ++reports[acked_by].acked;
      reports[acked_by].at_risk +=
          uncovered_at_fault(send, master) && send.completed_ns <= master.fault_ns;
      sends[acked_by][send.producer].acks.push_back({send.invoked_ns, send.completed_ns});
    }
    const bool hidden =
        !history.producers.empty() && history.producers[send.producer].hides_attempts;
    if (send.invoked_ns <= first_fault_ns || hidden) continue;
    for (const AttemptRecord& attempt : send.attempts) {
      if (attempt.broker < 0) continue;
      const auto group = static_cast<std::size_t>(history.group_of(attempt));
      reports[group].failed_attempts += attempt.outcome != SendOutcome::acked;
      // A retry has only what is left of the time-out, so only its refusal tells about its group.
      const bool served = group == acked_by && acked_in_time(history, send);
      if (&attempt == &send.attempts.front() && !served &&
          !cut_off_by_retry(send, timeouts[group])) {
        sends[group][send.producer].failures_ns.push_back(send.invoked_ns);
      } else if (&attempt != &send.attempts.front() && !served &&
                 attempt.outcome == SendOutcome::failed && !attempt.timed_out &&
                 !attempt.disconnected) {
        sends[group][send.producer].failures_ns.push_back(send.invoked_ns + attempt.delay_ns);
      }
    }
  }
  return sends;
}

}  // namespace

std::vector<GroupReport> measure_groups(const std::vector<std::string>& groups,
                                        const History& history, const RunResult& run,
                                        std::int64_t load_end_ns) {
  std::vector<GroupReport> reports;
  if (groups.size() < 2) return reports;
  reports.reserve(groups.size());
  for (const std::string& name : groups) reports.push_back({.name = name});
  const auto took_effect = [](const FaultFact& fault) {
    return fault.breaks && fault.began_ns >= 0;
  };
  RtoWindow window{load_end_ns, load_end_ns};
  for (const FaultFact& fault : run.faults) {
    // An operator's step can make a group refuse sends that a retry then hides.
    if (took_effect(fault) || (fault.began_ns >= 0 && fault.kind.starts_with("operator.")))
      window.fault_ns = std::min(window.fault_ns, fault.began_ns);
  }
  auto sends = sends_by_group(history, run, window.fault_ns, reports);
  for (const LostMessage& message : run.loss.lost) {
    const auto group = static_cast<std::size_t>(message.group);
    ++reports.at(group).lost;
    reports[group].at_risk +=
        message.behind_last_flush && message.acked_ns > run.replicas.at(group).store.fault_ns;
  }
  for (std::size_t group = 0; group < reports.size(); ++group) {
    const auto number = static_cast<std::int32_t>(group);
    GroupReport& report = reports[group];
    // A route is each client's own, and the load can end before its next refresh. So a missing
    // route counts only in the producer's own outage, and never shows that the group is still down.
    GroupSends all = sends_of_all(sends[group]);
    for (std::uint32_t producer = 0; producer < history.producers.size(); ++producer) {
      const MissedSends missed = missed_sends(history, producer, number, window.fault_ns);
      add_missed(missed, sends[group][producer]);
      if (history.producers[producer].hides_attempts) add_missed(missed, all);
      report.unserved_producers += missed.unexplained;
    }
    for (const FaultFact& fault : run.faults) {
      if (took_effect(fault) && fault_hits_group(fault, run, number))
        all.suspect_ns.push_back(fault.began_ns);
    }
    const GroupOutage outage = outage_in(std::move(all), window);
    report.outage_ns = outage.longest_ns;
    report.resumed = outage.ended;
    if (!outage.ended || history.producers.empty()) continue;
    report.unnoticed_ns = outage.unnoticed_ns;
    for (auto& [producer, own] : sends[group])
      add_outage_of_producer(std::move(own), history, producer, window.fault_ns, report);
    if (report.unnoticed_ns <= std::max(report.outage_ns, kShortSilenceNs)) report.unnoticed_ns = 0;
  }
  return reports;
}

}  // namespace drydock::reports
