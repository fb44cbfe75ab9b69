#include "reports/diagnosis/diagnosis.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <limits>
#include <map>
#include <optional>

#include "reports/diagnosis/blame.hpp"
#include "reports/diagnosis/broker_waits.hpp"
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

// A cause whose facts the run lacks is unknown, and so is a fault if none had begun.
Diagnosis explained(Symptom symptom, std::string what, RootCause root, FaultIndices suspects,
                    const RunResult& run) {
  if (root.cause == Cause::bare_fault && suspects.empty()) {
    root.cause = Cause::unknown;
  } else if (supported(root.cause, run) != root.cause) {
    root = {Cause::unknown, ""};
  }
  return {symptom, std::move(what), std::move(root), std::move(suspects)};
}

// Explains what a server or a consumer did at any time.
Diagnosis explained(Symptom symptom, std::string what, RootCause root, const RunResult& run) {
  return explained(symptom, std::move(what), std::move(root), suspects_until(run, kEndless), run);
}

std::string messages_were(std::int64_t count) {
  return counted(count, "message") + (count == 1 ? " was" : " were");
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
std::optional<FailedSends> most_failed_after_faults(const RunResult& run, std::int64_t from_ns = 0,
                                                    std::int64_t until_ns = kEndless) {
  std::vector<FailedSends> all = run.health.failed_sends;
  std::erase_if(all, [&](const FailedSends& each) {
    // A send without a response ends only with its time-out, which can be after that time.
    return is_unrelated_to_faults(each, run) || each.last_ns < from_ns ||
           (got_response(each) && each.first_ns >= until_ns);
  });
  if (all.empty()) return std::nullopt;
  const FailedSends& most = *std::ranges::max_element(all, {}, rank_in(run));
  const RootCause root = cause_of(most, run);
  std::int64_t lead = 0;
  for (const FailedSends& each : all) {
    const RootCause own = cause_of(each, run);
    if (own.cause == Cause::cold_start && root.cause != Cause::cold_start) continue;
    const bool agrees =
        own.cause == root.cause && (own.cause != Cause::bare_fault || own.text == root.text);
    lead += agrees ? each.count : -each.count;
  }
  return lead >= 0 ? std::optional(most) : std::nullopt;
}

// While other groups take sends, the sends that get no response have a cause in the client too.
// Behind a proxy or without a route, the client does not talk to a master.
RootCause cause_of_most_failed(const FailedSends& most, const RunResult& run) {
  RootCause root = cause_of(most, run);
  const auto can_silence_master = [&run](const FaultFact& fault) {
    return hits_master(fault, run);
  };
  if (root.cause != Cause::bare_fault || got_response(most) || most.through_proxy ||
      !any_fault(suspects_of(most, run), run, can_silence_master) || most.status == "no-route" ||
      most.status == "no-broker" || run.groups.size() < 2 ||
      !outlasts_outage(run.health.degradation.failing_ns, run))
    return root;
  return {Cause::silent_broker, "the client kept sending to a master that did not answer"};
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
  const RootCause root = cause_of_most_failed(most, run);
  // The experiments count all failures, so the faults that they blame must follow that figure.
  if (failed > most.count && root.text.empty() && suspects_until(run, kEndless).size() > 1) {
    what = fmt::format("{} of {} failed{} ({} {})", count_text(failed),
                       counted(run.loss.acked + failed, "send"), span, count_text(most.count),
                       most.what);
  }
  Diagnosis diagnosis = explained(Symptom::failed_sends, what, root, suspects_of(most, run), run);
  // The outage is measured per topic, so it can hide that one producer's sends have failed.
  const bool is_hidden = run.sends.size() > 2 && failing_ns >= kOutageNs &&
                         failing_ns / 2 > amount_of(Symptom::outage, run);
  diagnosis.notable =
      (diagnosis.root.cause != Cause::bare_fault && diagnosis.root.cause != Cause::unknown) ||
      got_response(most) || is_hidden;
  return diagnosis;
}

// Waits for the disk are the cause only if they fill a quarter of the time that they should
// explain. They must fill most of the latency if another fault can delay sends by itself.
RootCause cause_of_slow_sends(const RunResult& run, std::int64_t slow_ns = 0) {
  const FaultIndices suspects = suspects_until(run, kEndless, Suspects::all);
  const bool has_other_delay = any_fault(suspects, run, [](const FaultFact& fault) {
    return stops_a_process(&fault) || fault.kind.starts_with("net.");
  });
  if (has_other_delay && any_fault(suspects, run, hits_storage)) return {};
  const std::int64_t p99_ns = amount_of(Symptom::latency, run);
  // One very long wait can hold up too few sends for the p99, which then comes from another fault.
  if (slow_ns == 0 && suspects.size() > 1 &&
      !longest_broker_wait(run, {.longest_ns = 10 * p99_ns}).empty())
    return {};
  const std::string wait = longest_broker_wait(
      run,
      {.longest_ns = has_other_delay ? p99_ns - p99_ns / 10 : p99_ns / 4, .total_ns = slow_ns / 4});
  if (!wait.empty() || !run.fault_took_effect()) {
    if (auto root = cold_reads_between(0, kEndless, run)) return *root;
  }
  if (!wait.empty()) return {Cause::slow_disk, wait, !has_other_delay};
  const auto is_of_slave = [&run](const FaultFact& fault) {
    // A promotion names a slave, but it moves the master.
    return hits_slave(fault, run) && fault.kind != "operator.promote" && !hits_master(fault, run);
  };
  return run.health.waits_for_slave && every_fault(suspects, run, is_of_slave)
             ? RootCause{Cause::slow_slave, "sends waited for a slave"}
             : RootCause();
}

Diagnosis of_slowdown(const RunResult& run) {
  const Degradation& found = run.health.degradation;
  const std::optional<FailedSends> most = most_failed_after_faults(run);
  const bool fails = most && found.failing_ns * 2 >= found.slow_ns;
  return explained(
      Symptom::slowdown,
      fmt::format("the topic ran at {}% of its usual rate for {}", found.slow_percent,
                  duration_text(found.slow_ns)),
      fails ? cause_of_most_failed(*most, run) : cause_of_slow_sends(run, found.slow_ns),
      suspects_until(run, kEndless, Suspects::all), run);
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

// A broker's own clock tells for how long it has held a message.
bool stepped_a_clock(const RunResult& run) {
  return any_fault(suspects_until(run, kEndless), run,
                   [](const FaultFact& fault) { return fault.kind == "clock.step"; });
}

Diagnosis of_late_delayed(const RunResult& run, std::int64_t late_ns) {
  RootCause root{Cause::bare_fault, "the broker released them late"};
  const bool held = run.deferred.delays.value_or(DelayReport()).held_ns >= late_ns / 2;
  if (stepped_a_clock(run)) {
    root = {};
  } else if (!held) {
    root = {Cause::bare_fault, "they stayed unread long after the broker had released them", false};
  } else if (stopped_a_master(run, late_ns / 2)) {
    root = {Cause::stopped_schedule,
            "only their group's master releases them, and it took no writes"};
  }
  Diagnosis diagnosis =
      explained(Symptom::late_delayed,
                "delayed messages were up to " + duration_text(late_ns) + " late", root, run);
  diagnosis.notable = held || run.fault_took_effect();
  return diagnosis;
}

Diagnosis of_latency(const RunResult& run, std::int64_t p99_ns) {
  const std::string what =
      fmt::format("the p99 of sends rose from {} to {}", duration_text(run.baseline.latency_p99_ns),
                  duration_text(p99_ns));
  Diagnosis diagnosis = explained(Symptom::latency, what, cause_of_slow_sends(run),
                                  suspects_until(run, kEndless, Suspects::all), run);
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
  if (outage_ns == kEndless && has_stuck_pod(run))
    return RootCause{Cause::volume_wait, "the evicted pod stayed in Terminating"};
  if (const std::string broker = unelected_broker(run); outage_ns == kEndless && !broker.empty()) {
    return RootCause{
        Cause::no_electable_replica,
        fmt::format("the controller elected no master, and {} ran but was not in the SyncStateSet",
                    broker)};
  }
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
    return RootCause{
        Cause::volume_wait,
        fmt::format("Kubernetes waited {} for the old pod and its volume", duration_text(held_ns))};
  }
  if (time_in(process_start) < outage_ns / 2 || has_mixed_outage(run)) return std::nullopt;
  return RootCause{Cause::slow_start,
                   fmt::format("the JVM took {} to start", duration_text(time_in(process_start)))};
}

// Returns the failures that began before the faults and went on afterwards.
std::vector<FailedSends> lasting_failures(const RunResult& run) {
  std::vector<FailedSends> all = run.health.failed_sends;
  std::erase_if(all, [&run](const FailedSends& each) {
    return !is_unrelated_to_faults(each, run) ||
           !any_fault(suspects_until(run, each.last_ns, Suspects::all), run, &FaultFact::breaks);
  });
  return all;
}

// The time of an outage is known if it began with its fault. Other sends cannot explain it then.
std::optional<FailedSends> most_failed_in_outage(const RunResult& run, std::int64_t outage_ns) {
  constexpr std::int64_t kFirstAnswersNs = 100'000'000;
  const std::int64_t since_fault_ns = run.rto.fault_ns.value_or(0);
  if (since_fault_ns < outage_ns - outage_ns / 10) return most_failed_after_faults(run);
  const std::int64_t began_ns = run.fault()->began_ns;
  return most_failed_after_faults(run, began_ns, began_ns + since_fault_ns - kFirstAnswersNs);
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
                     own == lasting.end() ? RootCause() : cause_of(*own, run), {}, run);
  }
  RootCause root;
  if (const auto most = most_failed_in_outage(run, outage_ns)) root = cause_of(*most, run);
  if (root.cause == Cause::bare_fault) root = cause_of_stages(run, outage_ns).value_or(root);
  // The outage is measured from a fault, and has ended by that time.
  std::int64_t until_ns =
      outage_ns == kEndless ? kEndless : run.fault()->began_ns + run.rto.fault_ns.value_or(0);
  for (const FailedSends& sends : run.health.failed_sends)
    until_ns = std::max(until_ns, sends.last_ns);
  const bool only_producer_stopped =
      run.health.sends_failed() == 0 &&
      every_fault(faults_during_outage(run), run,
                  [&run](const FaultFact& fault) { return hits_producer(fault, run); });
  const std::string what =
      outage_ns == kEndless
          ? endless_outage_text(run)
          : (only_producer_stopped ? "nothing was sent for " : "writes were down for ") +
                duration_text(outage_ns);
  Diagnosis diagnosis = explained(
      Symptom::outage, what, root,
      run.loss.acked > 0 ? suspects_until(run, until_ns, Suspects::all) : FaultIndices(), run);
  const bool tainted = std::ranges::any_of(run.faults, [](const FaultFact& fault) {
    return fault.kind == "operator.out-of-service" && fault.began_ns >= 0;
  });
  // The diagnosis of lasting failures would be read as the cause of the outage.
  diagnosis.notable = (root.cause == Cause::volume_wait && !tainted) ||
                      root.cause == Cause::no_electable_replica || !lasting.empty();
  return diagnosis;
}

Diagnosis of_duplicates(const RunResult& run, std::int64_t count) {
  const std::string what = messages_were(count) + " stored again";
  const bool sends_met_fault = any_fault(
      suspects_until(run, run.health.duplicates_ns, Suspects::all), run, &FaultFact::breaks);
  const bool many = count * 100 >= run.loss.acked;
  const bool defers = run.deferred.delays || run.deferred.transactions;
  if (!defers && run.loss.stored_twice == 0) {
    Diagnosis diagnosis =
        explained(Symptom::duplicates, what,
                  {Cause::retries, "the client retried sends that got no SEND_OK", sends_met_fault},
                  suspects_until(run, kEndless, Suspects::all), run);
    // If many sends fail, their cause is the one to report.
    diagnosis.notable = many && sends_met_fault && run.health.sends_failed() * 4 < count;
    return diagnosis;
  }
  // Sends that had ended before the first fault were not retried because of it.
  RootCause root{Cause::unknown, ""};
  if (defers && !sends_met_fault && run.fault_took_effect()) {
    if (!run.deferred.transactions) {
      root = {Cause::stale_offsets,
              "the broker released delayed messages again from an older saved offset"};
    } else if (!run.deferred.delays) {
      root = {Cause::bare_fault,
              "the broker committed transactions again whose outcome it had not kept"};
    }
  }
  Diagnosis diagnosis = explained(Symptom::duplicates, what, root, run);
  diagnosis.notable = many;
  return diagnosis;
}

Diagnosis of_late(const RunResult& run, const ConsumerWait& wait) {
  // No fault explains a wait that was already long when the first one began.
  const bool is_older =
      !any_fault(suspects_until(run, wait.began_ns + kWaitBeforeFaultNs), run, &FaultFact::breaks);
  const bool avoidable = !wait.unreadable_slave.empty();
  const RootCause root =
      avoidable ? RootCause{Cause::slave_not_readable,
                            fmt::format("the slave {} had them but does not serve pulls",
                                        wait.unreadable_slave)}
                : RootCause();
  Diagnosis diagnosis = explained(
      Symptom::late,
      fmt::format("the consumer {} waited {} for {}", wait.consumer, duration_text(wait.length_ns),
                  counted(wait.messages, "message")),
      root, is_older ? FaultIndices() : suspects_until(run, wait.began_ns + wait.length_ns), run);
  // An outage holds up the few messages in flight, and all others unless a slave has them.
  const std::int64_t outage_ns = avoidable ? 0 : amount_of(Symptom::outage, run);
  diagnosis.notable = !is_older && wait.length_ns - kConsumerResumesNs >= outage_ns &&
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
  RootCause root{Cause::unknown, ""};
  if (!pops && reset.empty()) {
    root = {Cause::stale_offsets, "a consumer resumed from an older saved offset"};
  } else if (!pops && run.consumers.size() == 1 && suspects_until(run, kEndless).size() == 1) {
    root = {Cause::bare_fault, reset, false};
  }
  // The copies that retries left on a former master are not counted as duplicates.
  if (run.health.first(TroubleKind::second_master) != nullptr) {
    root = run.fault_took_effect() ? RootCause{Cause::unknown, ""}
                                   : trouble_or(run, TroubleKind::second_master, root);
  }
  Diagnosis diagnosis =
      explained(Symptom::redeliveries, messages_were(count) + " delivered again", root, run);
  diagnosis.notable = count * 100 >= run.loss.acked;
  return diagnosis;
}

}  // namespace

std::optional<Diagnosis> diagnosis_of(Symptom symptom, const RunResult& run) {
  const std::int64_t amount = run.has_figures() ? amount_of(symptom, run) : 0;
  if (amount == 0) return std::nullopt;
  switch (symptom) {
    case Symptom::unread:
      return explained(symptom, messages_were(amount) + " deleted before a consumer read them",
                       trouble_or(run, TroubleKind::forced_deletion,
                                  trouble_or(run, TroubleKind::expiry, {Cause::unknown, ""})),
                       run);
    case Symptom::skipped:
      return explained(
          symptom, messages_were(amount) + " skipped by a consumer",
          trouble_or(run, TroubleKind::second_master,
                     run.deliveries.gone == 0 ? RootCause{Cause::unknown, ""}
                                              : RootCause{Cause::reused_offsets,
                                                          "the broker reused the queue offsets of "
                                                          "delivered messages that were lost"}),
          run);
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
  if (amount < kOutageNs || was_only_slow(run)) return std::nullopt;
  return of_outage(run, amount);
}

bool breaks_expectation(Symptom symptom, const CellResult& cell) {
  constexpr auto kSymptoms =
      std::to_array<std::pair<Metric, Symptom>>({{Metric::send_failed, Symptom::failed_sends},
                                                 {Metric::send_p99, Symptom::latency},
                                                 {Metric::duplicates, Symptom::duplicates},
                                                 {Metric::delivered_again, Symptom::redeliveries},
                                                 {Metric::rto, Symptom::outage},
                                                 {Metric::rto_fault, Symptom::outage},
                                                 {Metric::rto_client, Symptom::outage}});
  return std::ranges::any_of(cell.expectations, [&](const ExpectationResult& each) {
    return each.evaluated() && !each.holds &&
           std::ranges::contains(kSymptoms, std::pair(each.expectation.metric, symptom));
  });
}

Blame Diagnosis::untested_blame() const {
  const bool names_faults =
      root.follows_faults && root.cause != Cause::unknown && !suspects.empty();
  return names_faults ? Blame{{suspects}} : Blame();
}

// Only an experiment lets a fault follow the word "because". Of several untested faults, some may
// have begun after the symptom.
std::string Diagnosis::text(const Blame& blame, const RunResult& run) const {
  const std::string faults = blame_text(blame, run);
  const bool is_tested = blame.proof != Blame::Proof::none;
  // A recorded reason is the effect of one of the faults that add to the symptom.
  const bool is_partial =
      (blame.proof == Blame::Proof::adds || blame.proof == Blame::Proof::shares) &&
      blame.faults().size() > 1 && root.cause != Cause::retries;
  std::string text = root.text.empty()
                         ? what
                         : what + (is_partial ? ", partly because " : ", because ") + root.text;
  if (faults.empty() && root.cause == Cause::unknown && root.text.empty()) {
    const std::string company = is_tested ? "" : faults_text(suspects, run);
    return text + (company.empty() ? "" : " in a run with " + company) + "; the cause is unknown";
  }
  if (faults.empty()) return text;
  if (!is_tested && blame.faults().size() > 1) return text + ", in a run with " + faults;
  if (!root.text.empty()) return text + ", after " + faults;
  return text + (is_tested ? ", because of " : " after ") + faults;
}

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
      return std::max(delays.lateness_ns.value_or(0), stepped_a_clock(run) ? 0 : delays.held_ns);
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

bool was_only_slow(const RunResult& run) {
  const std::int64_t outage_ns = amount_of(Symptom::outage, run);
  return outage_ns >= kSlowSendNs && run.health.sends_failed() == 0 &&
         outage_ns / 2 <= run.health.degradation.slow_send_ns;
}

std::int64_t time_waited_ns(const RunResult& run) {
  if (!run.fault_took_effect()) return 0;
  return std::max<std::int64_t>(run.health.phases.settle_ns - run.fault()->began_ns, 0);
}

std::string endless_outage_text(const RunResult& run) {
  const auto is_of_other_topic = [&run](const Account& each) {
    return each.topic != run.accounts.front().topic;
  };
  const bool is_partial = run.rto.fault_ns && std::ranges::any_of(run.accounts, is_of_other_topic);
  const std::int64_t waited_ns = time_waited_ns(run);
  return fmt::format("writes never resumed{}{}", is_partial ? " on at least one topic" : "",
                     waited_ns == 0 ? "" : " (waited " + duration_text(waited_ns) + ")");
}

std::string amount_text(Symptom symptom, std::int64_t amount) {
  if (symptom < Symptom::late) return count_text(amount);
  return amount == kEndless ? "endless" : duration_text(amount);
}

std::vector<Diagnosis> diagnose(const RunResult& run) {
  std::vector<Diagnosis> all;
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
        // The outage has a line of its own in the summary.
        if (diagnosis.symptom != Symptom::outage && breaks_expectation(diagnosis.symptom, cell))
          diagnosis.notable = true;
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

}  // namespace drydock::reports
