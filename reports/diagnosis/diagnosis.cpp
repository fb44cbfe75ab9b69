#include "reports/diagnosis/diagnosis.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <limits>
#include <map>
#include <optional>

#include "reports/diagnosis/blame.hpp"
#include "reports/diagnosis/cold_reads.hpp"
#include "reports/diagnosis/failed_sends.hpp"
#include "reports/record/numbers.hpp"

namespace drydock::reports {
namespace {

constexpr std::int64_t kEndless = std::numeric_limits<std::int64_t>::max();
// Sends count as slow if their p99 reaches this time, and ten times its value before the faults.
constexpr std::int64_t kSlowSendNs = 50'000'000;
constexpr std::int64_t kOutageNs = 1'000'000'000;
constexpr std::int64_t kLateNs = 10'000'000'000;
constexpr std::int64_t kWaitBeforeFaultNs = 5'000'000'000;
// Fewer messages can be in flight to a consumer that is not behind.
constexpr std::int64_t kBacklogMin = 10;
// After an outage, a consumer may need a pull's time-out (30 s) and a route refresh (30 s).
constexpr std::int64_t kConsumerResumesNs = 60'000'000'000;

constexpr auto kSymptomNames = std::to_array<std::string_view>(
    {"unread", "skipped", "failed-sends", "duplicates", "redeliveries", "late", "late-delayed",
     "slowdown", "latency", "outage"});
static_assert(kSymptomNames.size() == static_cast<std::size_t>(Symptom::count_));

Diagnosis explained(Symptom symptom, const std::string& what, const RootCause& root) {
  if (!root.text.empty())
    return {.symptom = symptom,
            .cause = root.cause,
            .text = what + ", because " + root.text,
            .has_cause = root.is_known};
  return {.symptom = symptom, .text = what + "; the cause is unknown", .has_cause = false};
}

std::string messages_were(std::int64_t count) {
  return counted(count, "message") + (count == 1 ? " was" : " were");
}

// Returns " after FAULT" for what a server or a consumer did, or an empty string.
std::string after_the_fault(const RunResult& run) {
  return fault_text(" after ", worst_fault_beyond_producers(run));
}

RootCause trouble_or(const RunResult& run, TroubleKind kind, RootCause otherwise) {
  const Trouble* const trouble = run.health.first(kind);
  return trouble == nullptr ? std::move(otherwise) : cause_of(*trouble, run);
}

auto rank_in(const RunResult& run) {
  return [&run](const FailedSends& sends) {
    return std::pair(cause_of(sends, run).cause != Cause::cold_start, sends.count);
  };
}

// Returns the largest group of failed sends that can explain an outage or a slowdown. Its cause
// must be that of half of all such sends.
std::optional<FailedSends> most_failed_after_faults(const RunResult& run) {
  std::vector<FailedSends> all = run.health.failed_sends;
  std::erase_if(all, [&run](const FailedSends& each) { return is_unrelated_to_faults(each, run); });
  if (all.empty()) return std::nullopt;
  const FailedSends& most = *std::ranges::max_element(all, {}, rank_in(run));
  const RootCause root = cause_of(most, run);
  std::int64_t lead = 0;
  for (const FailedSends& each : all) {
    const RootCause own = cause_of(each, run);
    if (own.cause == Cause::cold_start && root.cause != Cause::cold_start) continue;
    const bool agrees =
        own.cause == root.cause && (own.cause != Cause::fault || own.text == root.text);
    lead += agrees ? each.count : -each.count;
  }
  return lead >= 0 ? std::optional(most) : std::nullopt;
}

// While other groups take sends, the sends that get no response have a cause in the client too.
// Behind a proxy or without a route, the client does not talk to a master.
RootCause cause_of_most_failed(const FailedSends& most, const RunResult& run) {
  RootCause root = cause_of(most, run);
  if (root.cause != Cause::fault || got_response(most) || most.through_proxy ||
      most.status == "no-route" || most.status == "no-broker" || run.groups.size() < 2 ||
      !outlasts_outage(run.health.degradation.failing_ns, run))
    return root;
  return {Cause::silent_broker,
          "the client kept sending to a master that did not answer" +
              fault_text(", after ", fault_in_effect(run, (most.first_ns + most.last_ns) / 2))};
}

Diagnosis of_failed_sends(const RunResult& run) {
  const FailedSends& most = *std::ranges::max_element(run.health.failed_sends, {}, rank_in(run));
  const std::int64_t failed = run.health.sends_failed();
  std::string what = fmt::format("{} of {} {}", count_text(most.count),
                                 counted(run.loss.acked + failed, "send"), most.what);
  const std::int64_t failing_ns = run.health.degradation.failing_ns;
  // That time covers all kinds of failure, and counts from the first fault.
  const std::string span = outlasts_outage(failing_ns, run) && !preceded_faults(most, run)
                               ? " over " + duration_text(failing_ns)
                               : "";
  what +=
      failed > most.count ? fmt::format(" ({} failed in all{})", count_text(failed), span) : span;
  Diagnosis diagnosis = explained(Symptom::failed_sends, what, cause_of_most_failed(most, run));
  // The outage is measured per topic, so it can hide that one producer's sends have failed.
  const bool is_hidden = run.sends.size() > 2 && failing_ns >= kOutageNs &&
                         failing_ns / 2 > amount_of(Symptom::outage, run);
  diagnosis.notable = diagnosis.cause != Cause::fault || got_response(most) || is_hidden;
  return diagnosis;
}

// Waits for the disk are the cause only if they fill a quarter of the time that they should
// explain. They must fill most of the latency if another fault can delay sends by itself.
RootCause cause_of_slow_sends(const RunResult& run, std::int64_t slow_ns = 0) {
  const auto delays_sends = [](const FaultFact& fault) {
    return fault.began_ns >= 0 && (stops_a_process(&fault) || fault.kind.starts_with("net."));
  };
  const std::int64_t p99_ns = amount_of(Symptom::latency, run);
  const std::int64_t least_ns =
      std::ranges::any_of(run.faults, delays_sends) ? p99_ns - p99_ns / 10 : p99_ns / 4;
  const std::string wait = longest_broker_wait(run, least_ns, slow_ns / 4);
  const bool was_stopped = run.fault_took_effect() && stops_a_process(run.fault());
  if (!wait.empty() || !run.fault_took_effect()) {
    if (auto root = cold_reads_between(0, kEndless, run)) return *root;
  }
  if (!wait.empty()) return {Cause::slow_disk, wait + (was_stopped ? "" : after_the_fault(run))};
  const FaultFact* const fault = fault_in_effect(run, kEndless, Suspects::all);
  // A promotion names a slave, but it moves the master.
  return fault != nullptr && run.health.waits_for_slave && hits_slave(*fault, run) &&
                 fault->kind != "operator.promote"
             ? RootCause{Cause::slow_slave, fault_text("sends waited for a slave, after ", fault)}
             : RootCause{Cause::fault, fault_text("of ", fault)};
}

Diagnosis of_slowdown(const RunResult& run) {
  const Degradation& found = run.health.degradation;
  const std::optional<FailedSends> most = most_failed_after_faults(run);
  const bool fails = most && found.failing_ns * 2 >= found.slow_ns;
  return explained(
      Symptom::slowdown,
      fmt::format("the topic ran at {}% of its usual rate for {}", found.slow_percent,
                  duration_text(found.slow_ns)),
      fails ? cause_of_most_failed(*most, run) : cause_of_slow_sends(run, found.slow_ns));
}

// The producers may have finished before the fault, so that no outage shows it.
bool stopped_a_master(const RunResult& run, std::int64_t at_least_ns) {
  const auto stops = [&run](const FaultFact& fault) {
    const auto is_hit = [&](const ReplicaFacts& replica) {
      return (fault.hits(replica.host) || fault.hits(replica.broker)) &&
             !is_slave_at(replica, run, fault.began_ns);
    };
    return fault.began_ns >= 0 && std::ranges::any_of(run.replicas, is_hit) &&
           stops_a_process(&fault) && run.steps.empty();
  };
  const auto was_down = [=](const GroupReport& group) { return group.outage_ns >= at_least_ns; };
  return amount_of(Symptom::outage, run) >= at_least_ns ||
         std::ranges::any_of(run.groups, was_down) || std::ranges::any_of(run.faults, stops);
}

Diagnosis of_late_delayed(const RunResult& run, std::int64_t late_ns) {
  RootCause root{Cause::fault, "the broker released them late"};
  const bool held = run.deferred.delays.value_or(DelayReport()).held_ns >= late_ns / 2;
  if (!held) {
    root = {Cause::fault, "they stayed unread long after the broker had released them"};
  } else if (stopped_a_master(run, late_ns / 2)) {
    root = {Cause::stopped_schedule,
            "only their group's master releases them, and it took no writes"};
  }
  Diagnosis diagnosis =
      explained(Symptom::late_delayed,
                "delayed messages were up to " + duration_text(late_ns) + " late", root);
  if (const std::string after = after_the_fault(run); !after.empty()) diagnosis.text += "," + after;
  diagnosis.notable = held || run.fault_took_effect();
  return diagnosis;
}

Diagnosis of_latency(const RunResult& run, std::int64_t p99_ns) {
  const std::string what =
      fmt::format("the p99 of sends rose from {} to {}", duration_text(run.baseline.latency_p99_ns),
                  duration_text(p99_ns));
  Diagnosis diagnosis = explained(Symptom::latency, what, cause_of_slow_sends(run));
  // Sends that fail are slow too, and have their own diagnosis.
  const SendsReport& sends = run.sends.front();
  diagnosis.notable = (sends.sends - sends.acked) * 100 < sends.acked;
  return diagnosis;
}

// Returns true if the last event of some pod is its eviction, so that it stays Terminating.
bool has_stuck_pod(const RunResult& run) {
  if (!run.kubernetes_events) return false;
  std::map<std::string_view, bool> evicted;
  for (const KubernetesEvent& event : *run.kubernetes_events)
    evicted[event.pod] = event.reason == "Evicted";
  return std::ranges::any_of(evicted, [](const auto& pod) { return pod.second; });
}

// Returns the cause of the stages that took half of the outage or more, if they have one.
std::optional<RootCause> cause_of_stages(const RunResult& run, std::int64_t outage_ns) {
  const std::string after = after_the_fault(run);
  if (outage_ns == kEndless && has_stuck_pod(run))
    return RootCause{Cause::volume_wait, "the evicted pod stayed in Terminating" + after};
  const std::optional<DetailedStageTimes>& stages = run.rto.stages_of_longer_outage();
  // The stages include the time in which no producer sent.
  if (!stages || run.health.idle_ns > outage_ns) return std::nullopt;
  using enum DetailedStage;
  const auto time_in = [&](DetailedStage stage) {
    return stages->at(static_cast<std::size_t>(stage));
  };
  const std::int64_t held_ns =
      time_in(eviction_wait) + time_in(pod_deletion) + time_in(unmount_wait);
  if (held_ns >= outage_ns / 2) {
    return RootCause{Cause::volume_wait,
                     fmt::format("Kubernetes waited {} for the old pod and its volume{}",
                                 duration_text(held_ns), after)};
  }
  if (time_in(process_start) < outage_ns / 2) return std::nullopt;
  return RootCause{Cause::slow_start, fmt::format("the JVM took {} to start{}",
                                                  duration_text(time_in(process_start)), after)};
}

// Returns the failures that began before the faults and went on afterwards.
std::vector<FailedSends> lasting_failures(const RunResult& run) {
  std::vector<FailedSends> all = run.health.failed_sends;
  std::erase_if(all, [&run](const FailedSends& each) {
    return !is_unrelated_to_faults(each, run) ||
           fault_in_effect(run, each.last_ns, Suspects::all) == nullptr;
  });
  return all;
}

Diagnosis of_outage(const RunResult& run, std::int64_t outage_ns) {
  const std::vector<FailedSends> lasting = lasting_failures(run);
  for (const FailedSends& sends : run.health.failed_sends) {
    const std::string topic = unwritten_topic(sends, run);
    if (outage_ns != kEndless || topic.empty()) continue;
    // The topic's first error need not be the one that has lasted.
    const auto is_of_topic = [&](const FailedSends& each) {
      return unwritten_topic(each, run) == topic;
    };
    const auto own = std::ranges::find_if(lasting, is_of_topic);
    return explained(Symptom::outage,
                     "the topic " + topic + " took no writes, even before the faults",
                     own == lasting.end() ? RootCause() : cause_of(*own, run));
  }
  RootCause root;
  if (const auto most = most_failed_after_faults(run)) root = cause_of(*most, run);
  if (root.cause == Cause::fault) root = cause_of_stages(run, outage_ns).value_or(root);
  if (root.text.empty() && run.loss.acked > 0) root.text = fault_text("of ", run.fault());
  Diagnosis diagnosis =
      explained(Symptom::outage,
                outage_ns == kEndless ? endless_outage_text(run)
                                      : "writes were down for " + duration_text(outage_ns),
                root);
  const bool tainted = std::ranges::any_of(run.faults, [](const FaultFact& fault) {
    return fault.kind == "operator.out-of-service" && fault.began_ns >= 0;
  });
  // The diagnosis of lasting failures would be read as the cause of the outage.
  diagnosis.notable = (root.cause == Cause::volume_wait && !tainted) || !lasting.empty();
  return diagnosis;
}

Diagnosis of_duplicates(const RunResult& run, std::int64_t count) {
  const std::string what = messages_were(count) + " stored again";
  const FaultFact* const fault = fault_in_effect(run, run.health.duplicates_ns, Suspects::all);
  const bool many = count * 100 >= run.loss.acked;
  const bool defers = run.deferred.delays || run.deferred.transactions;
  if (!defers && run.loss.stored_twice == 0) {
    const RootCause retries{Cause::retries, "the client retried sends that got no SEND_OK" +
                                                fault_text(" after ", fault)};
    Diagnosis diagnosis = explained(Symptom::duplicates, what, retries);
    // If many sends fail, their cause is the one to report.
    diagnosis.notable = many && fault != nullptr && run.health.sends_failed() * 4 < count;
    return diagnosis;
  }
  // Sends that had ended before the first fault were not retried because of it.
  const RootCause stale{Cause::stale_offsets,
                        "the broker released delayed or transactional messages again from an older "
                        "saved offset" +
                            after_the_fault(run)};
  Diagnosis diagnosis = defers && fault == nullptr && run.fault_took_effect()
                            ? explained(Symptom::duplicates, what, stale)
                            : explained(Symptom::duplicates, what + after_the_fault(run), {});
  diagnosis.notable = many;
  return diagnosis;
}

// One run cannot tell which of several faults has kept a consumer waiting, so this names all that
// lasted during the wait. `likely` is always among them.
std::string faults_during(const ConsumerWait& wait, const FaultFact* likely, const RunResult& run) {
  if (likely == nullptr) return "";
  std::vector<std::string> names;
  for (const FaultFact& fault : run.faults) {
    const bool lasted = fault.breaks && fault.began_ns >= 0 &&
                        fault.began_ns < wait.began_ns + wait.length_ns &&
                        (fault.ended_ns < 0 || fault.ended_ns >= wait.began_ns);
    if (lasted || &fault == likely) names.push_back(fault_text("", &fault));
  }
  return (names.size() > 1 ? "of one or more of " : "of ") + in_a_list(names);
}

Diagnosis of_late(const RunResult& run, const ConsumerWait& wait) {
  // No fault explains a wait that was already long when the first one began.
  const bool is_older = fault_in_effect(run, wait.began_ns + kWaitBeforeFaultNs) == nullptr;
  const FaultFact* const fault =
      is_older ? nullptr : fault_in_effect(run, wait.began_ns + wait.length_ns / 2);
  const bool avoidable = !wait.unreadable_slave.empty();
  const RootCause root =
      avoidable ? RootCause{Cause::slave_not_readable,
                            fmt::format("the slave {} had them but does not serve pulls{}",
                                        wait.unreadable_slave, fault_text(", after ", fault))}
                : RootCause{Cause::fault, faults_during(wait, fault, run)};
  Diagnosis diagnosis =
      explained(Symptom::late,
                fmt::format("the consumer {} waited {} for {}", wait.consumer,
                            duration_text(wait.length_ns), counted(wait.messages, "message")),
                root);
  // An outage holds up the few messages in flight, and all others unless a slave has them.
  const std::int64_t outage_ns = avoidable ? 0 : amount_of(Symptom::outage, run);
  diagnosis.notable = fault != nullptr && wait.length_ns - kConsumerResumesNs >= outage_ns &&
                      wait.messages >= std::max<std::int64_t>(kBacklogMin, run.loss.acked / 100);
  return diagnosis;
}

// Redeliveries are not counted by their cause, so one is named only if the run has no other.
Diagnosis of_redeliveries(const RunResult& run, std::int64_t count) {
  std::string reset;
  for (const FaultFact& step : run.faults) {
    if (step.kind == "operator.reset-offsets" && step.began_ns >= 0 &&
        step.detail.contains("first"))
      reset = "an operator reset the offsets of the group of " + step.target + " " + step.detail;
  }
  // A popped message also comes again if its ACK was lost or late, or with an ordered batch.
  const bool pops = run.deferred.pops.value_or(PopReport()).repeated > 0;
  const std::string after = after_the_fault(run);
  const auto began = [](const FaultFact& step) { return step.began_ns >= 0; };
  std::string what = messages_were(count) + " delivered again";
  RootCause root;
  if (!pops && reset.empty()) {
    root = {Cause::stale_offsets, "a consumer resumed from an older saved offset" + after};
  } else if (!pops && run.consumers.size() == 1 && std::ranges::count_if(run.faults, began) == 1) {
    root = {Cause::fault, reset};
  } else {
    what += after + (reset.empty() ? "" : ", in a run in which " + reset);
  }
  Diagnosis diagnosis =
      explained(Symptom::redeliveries, what, trouble_or(run, TroubleKind::second_master, root));
  diagnosis.notable = count * 100 >= run.loss.acked;
  return diagnosis;
}

std::optional<Diagnosis> diagnosis_of(Symptom symptom, const RunResult& run) {
  const std::int64_t amount = amount_of(symptom, run);
  if (amount == 0) return std::nullopt;
  switch (symptom) {
    case Symptom::unread:
      return explained(
          symptom, messages_were(amount) + " deleted before a consumer read them",
          trouble_or(run, TroubleKind::forced_deletion, trouble_or(run, TroubleKind::expiry, {})));
    case Symptom::skipped:
      return explained(
          symptom, messages_were(amount) + " skipped by a consumer",
          trouble_or(run, TroubleKind::second_master,
                     run.deliveries.gone == 0 ? RootCause()
                                              : RootCause{Cause::reused_offsets,
                                                          "they got the queue offsets of delivered "
                                                          "messages that were lost" +
                                                              after_the_fault(run)}));
    case Symptom::failed_sends: return of_failed_sends(run);
    case Symptom::duplicates: return of_duplicates(run, amount);
    case Symptom::redeliveries: return of_redeliveries(run, amount);
    case Symptom::late:
      if (amount < kLateNs) return std::nullopt;
      return of_late(run, run.health.consumer_wait);
    case Symptom::late_delayed:
      if (amount < kLateNs) return std::nullopt;
      return of_late_delayed(run, amount);
    case Symptom::slowdown:
      if (!outlasts_outage(amount, run)) return std::nullopt;
      return of_slowdown(run);
    case Symptom::latency:
      if (amount < std::max(kSlowSendNs, run.baseline.latency_p99_ns * 10)) return std::nullopt;
      return of_latency(run, amount);
    case Symptom::outage:
    case Symptom::count_: break;
  }
  if (amount < kOutageNs) return std::nullopt;
  return of_outage(run, amount);
}

}  // namespace

std::string_view name_of(Symptom symptom) {
  return kSymptomNames.at(static_cast<std::size_t>(symptom));
}

std::int64_t amount_of(Symptom symptom, const RunResult& run) {
  switch (symptom) {
    case Symptom::unread: return run.deliveries.expired_unread;
    case Symptom::skipped: return run.deliveries.skipped;
    case Symptom::failed_sends: return run.health.sends_failed();
    case Symptom::duplicates: return run.loss.duplicates;
    case Symptom::redeliveries:  // A message that is stored twice is delivered twice, too.
      return std::max<std::int64_t>(run.deliveries.again - run.loss.duplicates, 0);
    case Symptom::late: return run.health.consumer_wait.length_ns;
    case Symptom::late_delayed: {
      const DelayReport delays = run.deferred.delays.value_or(DelayReport());
      return std::max(delays.lateness_ns.value_or(0), delays.held_ns);
    }
    case Symptom::slowdown: return run.health.degradation.slow_ns;
    case Symptom::latency: return run.sends.empty() ? 0 : run.sends.front().p99_ns;
    case Symptom::outage:
    case Symptom::count_: break;
  }
  if (!run.fault_took_effect() || (run.all_sent && !run.rto.fault_ns)) return 0;
  if (!run.rto.fault_ns || !run.rto.client_ns) return kEndless;
  return std::max(*run.rto.fault_ns, *run.rto.client_ns) - run.health.idle_ns;
}

bool outlasts_outage(std::int64_t length_ns, const RunResult& run) {
  return length_ns >= kLateNs && length_ns / 2 > amount_of(Symptom::outage, run);
}

std::string endless_outage_text(const RunResult& run) {
  const auto is_of_other_topic = [&run](const Account& each) {
    return each.topic != run.accounts.front().topic;
  };
  const bool is_partial = run.rto.fault_ns && std::ranges::any_of(run.accounts, is_of_other_topic);
  return is_partial ? "writes never resumed on at least one topic" : "writes never resumed";
}

std::string amount_text(Symptom symptom, std::int64_t amount) {
  if (symptom < Symptom::late) return count_text(amount);
  return amount == kEndless ? "endless" : duration_text(amount);
}

std::vector<Diagnosis> diagnose(const RunResult& run) {
  std::vector<Diagnosis> all;
  if (!run.has_figures()) return all;
  for (std::size_t i = 0; i < kSymptomNames.size(); ++i) {
    if (auto found = diagnosis_of(static_cast<Symptom>(i), run)) all.push_back(std::move(*found));
  }
  return all;
}

std::vector<CellDiagnosis> diagnose(const DrillResult& result) {
  const auto is_own = [](const CellResult& cell) { return cell.changes.empty(); };
  const bool has_own = std::ranges::any_of(result.cells, is_own);
  struct Worst {
    std::pair<bool, std::int64_t> rank;
    const CellResult* cell = nullptr;
    RunList::Iterator run;
    Diagnosis diagnosis;
  };
  std::map<Symptom, Worst> worst;
  for (const CellResult& cell : result.cells) {
    if (has_own && !is_own(cell)) continue;
    for (auto run = cell.runs.begin(); run != cell.runs.end(); ++run) {
      for (Diagnosis& diagnosis : diagnose(*run)) {
        const std::pair rank(diagnosis.notable, amount_of(diagnosis.symptom, *run));
        Worst& known = worst[diagnosis.symptom];
        if (known.cell == nullptr || rank > known.rank)
          known = {rank, &cell, run, std::move(diagnosis)};
      }
    }
  }
  std::vector<CellDiagnosis> all;
  all.reserve(worst.size());
  for (auto& [symptom, found] : worst)
    all.push_back({found.cell, &found.cell->runs.keep(found.run), std::move(found.diagnosis)});
  return all;
}

std::string remedy_of(const DrillResult& result, const Diagnosis& diagnosis) {
  const auto tried = result.remedies.find(std::string(name_of(diagnosis.symptom)));
  const bool elects = std::ranges::any_of(result.cells, [](const CellResult& cell) {
    return !cell.runs.empty() && cell.runs.front().failover.has_value();
  });
  const bool keeps_slow_master =
      (diagnosis.cause == Cause::slow_disk || diagnosis.cause == Cause::broker_busy) &&
      std::ranges::any_of(result.cells, [](const CellResult& cell) {
        return std::ranges::any_of(cell.runs, [](const RunResult& run) {
          return run.failover && run.failover->elections.empty() && run.fault_took_effect() &&
                 run.fault()->kind.starts_with("disk.") && !hits_slave(*run.fault(), run);
        });
      });
  const std::string move =
      keeps_slow_master ? " Heartbeats ignore the disk, so stop a slow master to get an election."
                        : "";
  if (tried != result.remedies.end()) return tried->second + move;
  // The general advice for these causes names roles and slaves of the classic mode.
  if (elects && diagnosis.cause == Cause::reused_offsets)
    return "Prevent the loss of those messages, so that their queue offsets are not reused.";
  if (elects && diagnosis.cause == Cause::second_master)
    return "Make masters wait for their slaves, so that a replaced master acknowledges nothing.";
  const auto excludes = [](const CellResult& cell) {
    return std::ranges::any_of(cell.runs, [](const RunResult& run) {
      return run.failover && !run.failover->exclusions.empty();
    });
  };
  if (elects && diagnosis.cause == Cause::missing_copy &&
      std::ranges::any_of(result.cells, excludes))
    return "With allAckInSyncStateSet, sends wait for a silent slave until its connection is "
           "closed, "
           "so lower haHousekeepingInterval. Without that setting, add a slave.";
  if (elects && diagnosis.cause == Cause::slow_slave)
    return "Check the disks of the slaves and their links to the master.";
  return std::string(general_advice(diagnosis.cause)) + move;
}

}  // namespace drydock::reports
