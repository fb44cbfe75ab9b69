#include "reports/expect/metrics.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>

#include "engine/types/ensure.hpp"
#include "reports/evidence/disk_figures.hpp"
#include "reports/expect/check_metrics.hpp"
#include "reports/expect/failover_metrics.hpp"
#include "reports/expect/kubernetes_metrics.hpp"
#include "reports/expect/pop_metrics.hpp"
#include "reports/expect/recovery_metrics.hpp"
#include "reports/fencing/takeovers.hpp"
#include "reports/latency/latency.hpp"
#include "reports/record/numbers.hpp"
#include "reports/rto/steady.hpp"
#include "reports/waits/waits.hpp"

namespace drydock::reports {
namespace {

using Owner = MetricDef::Owner;
using Unit = MetricDef::Unit;
using enum MetricDef::Need;

// Returns the member of the run to which a chain of member pointers leads.
template <auto... Path>
MetricValue field(const RunResult& run, const Expectation&) {
  return (run.*....*Path);
}

template <auto Member>
MetricValue fencing_field(const RunResult& run, const Expectation&) {
  if (!run.fencing) return std::nullopt;
  return (*run.fencing).*Member;
}

template <auto Member>
MetricValue broker_field(const RunResult& run, const Expectation& expectation) {
  const auto counts = std::ranges::find(run.brokers, expectation.process, &BrokerCounts::broker);
  if (counts == run.brokers.end()) return std::nullopt;
  return (*counts).*Member;
}

template <auto Member>
MetricValue sends_field(const RunResult& run, const Expectation& expectation) {
  return sends_of(run, expectation.process).*Member;
}

// Counts the attempts at a broker if the expectation names one, and otherwise the sends.
template <auto Sends, auto Attempts>
MetricValue sends_or_attempts(const RunResult& run, const Expectation& expectation) {
  const MetricValue attempts = broker_field<Attempts>(run, expectation);
  return attempts ? attempts : sends_field<Sends>(run, expectation);
}

template <auto Member>
MetricValue wait_field(const RunResult& run, const Expectation& expectation) {
  return waits_of(run, expectation.process)[static_cast<std::size_t>(expectation.place)].*Member;
}

// There is no value if the run ended before the phase `hold` did.
template <std::int64_t (*Figure)(const DiskUse&)>
MetricValue disk_figure(const RunResult& run, const Expectation& expectation) {
  const auto disk = std::ranges::find(run.disks, expectation.process, &DiskUse::host);
  if (disk == run.disks.end()) return std::nullopt;
  return Figure(*disk);
}

MetricValue lost_messages(const RunResult& run, const Expectation&) {
  return std::ssize(run.loss.lost);
}

MetricValue count_broken_properties(const RunResult& run, const Expectation&) {
  return std::ssize(broken_properties(run));
}

MetricValue first_delivery(const RunResult& run, const Expectation& expectation) {
  const auto facts =
      std::ranges::find(run.consumers, expectation.process, &ConsumerFacts::consumer);
  return facts == run.consumers.end() ? std::nullopt : facts->first_ns;
}

MetricValue backlog_rate(const RunResult& run, const Expectation& expectation) {
  const auto facts =
      std::ranges::find(run.consumers, expectation.process, &ConsumerFacts::consumer);
  return facts == run.consumers.end() ? 0 : facts->backlog_per_s;
}

MetricValue longer_outage(const RunResult& run, const Expectation&) {
  if (!run.rto.fault_ns || !run.rto.client_ns) return std::nullopt;
  return std::max(*run.rto.fault_ns, *run.rto.client_ns);
}

MetricValue time_in_stage(const RunResult& run, const Expectation& expectation) {
  if (!run.rto.stages_ns || !run.rto.detailed_stages_ns) return std::nullopt;
  const std::vector<std::string_view> names = stage_names();
  const auto index =
      static_cast<std::size_t>(std::ranges::find(names, expectation.stage) - names.begin());
  if (index < kStages) return run.rto.stages_ns->at(index);
  // One SEND_OK, for example from another topic, can end rto.fault long before the outage.
  return std::max(
      run.rto.detailed_stages_ns->at(index - kStages),
      run.rto.stages_of_longer_outage().value_or(DetailedStageTimes{}).at(index - kStages));
}

MetricValue broker_recovery(const RunResult& run, const Expectation& expectation) {
  const MetricValue value = broker_field<&BrokerCounts::recovery_ns>(run, expectation);
  return value == kNeverSteady || value == kSteadyUntold ? std::nullopt : value;
}

MetricValue lost_without_ghost_acks(const RunResult& run, const Expectation&) {
  if (!run.fencing) return std::nullopt;
  return std::ssize(run.loss.lost) - run.fencing->ghost_acks_lost;
}

MetricValue count_takeovers(const RunResult& run, const Expectation&) {
  if (run.application && run.application->takeovers) {
    return std::ranges::count_if(*run.application->takeovers,
                                 [](const ProgramTakeover& each) { return each.from != each.to; });
  }
  if (!run.fencing) return std::nullopt;
  return std::ssize(run.fencing->takeovers);
}

MetricValue takeover_time(const RunResult& run, const Expectation&) {
  const FencedTakeover* const longest = run.fencing ? longest_takeover(*run.fencing) : nullptr;
  if (!run.fencing || longest == nullptr) return std::nullopt;
  return std::max(sum_of(longest->stages_ns),
                  run.fencing->health_checks ? run.fencing->isolated_ns : 0);
}

MetricValue takeover_time_error(const RunResult& run, const Expectation&) {
  const FencedTakeover* const longest = run.fencing ? longest_takeover(*run.fencing) : nullptr;
  if (longest == nullptr) return std::nullopt;
  return std::abs(sum_of(longest->stages_ns) - sum_of(longest->predicted_ns));
}

// Returns true if the expectation names the group, or names none.
bool covers_group(const Expectation& expectation, const GroupReport& group) {
  return expectation.process.empty() || expectation.process == group.name;
}

MetricValue loss_of_group(const RunResult& run, const Expectation& expectation) {
  std::int64_t most = 0;
  for (const GroupReport& group : run.groups) {
    if (covers_group(expectation, group)) most = std::max(most, group.lost);
  }
  return most;
}

MetricValue outage_of_group(const RunResult& run, const Expectation& expectation) {
  std::int64_t longest_ns = 0;
  for (const GroupReport& group : run.groups) {
    if (!covers_group(expectation, group)) continue;
    if (!group.resumed) return std::nullopt;
    longest_ns = std::max(longest_ns, group.outage_ns);
  }
  return longest_ns;
}

MetricValue sends_with_status(const RunResult& run, const Expectation& expectation) {
  const auto found = run.statuses.find(expectation.stage);
  return found == run.statuses.end() ? 0 : found->second;
}

MetricValue count_failed_sends(const RunResult& run, const Expectation&) {
  return run.health.sends_failed();
}

MetricValue peak_disk_use(const RunResult& run, const Expectation& expectation) {
  const auto found = run.health.disk_used_percent.find(expectation.process);
  return found == run.health.disk_used_percent.end() ? 0 : found->second;
}

MetricValue count_deaths(const RunResult& run, const Expectation&) {
  return run.health.count(TroubleKind::process_death) + std::ssize(run.oom_kills);
}

MetricValue sends_with_busy_page_cache(const RunResult& run, const Expectation&) {
  std::int64_t count = 0;
  for (const FailedSends& sends : run.health.failed_sends) {
    if (sends.remark.contains("[PCBUSY_CLEAN_QUEUE]")) count += sends.count;
  }
  return count;
}

MetricValue count_failed_starts(const RunResult& run, const Expectation&) {
  return run.health.count(TroubleKind::failed_start);
}

constexpr MetricDef kCluster[] = {
    {.metric = Metric::disk_used,
     .source = sources::kDiskSamples,
     .name = "disk.used",
     .description = "The highest use of the broker's file system, as `df` shows it.",
     .value = peak_disk_use,
     .unit = Unit::percent,
     .owner = Owner::broker,
     .probe = Probe::file_counters,
     .if_false = Verdict::slo},
    {.metric = Metric::process_deaths,
     .source = sources::kAllSends,
     .name = "process_deaths",
     .description = "Crashes of a broker's JVM, and processes that the OOM killer ended. A fault "
                    "that kills a process does not count.",
     .value = count_deaths,
     .probe = Probe::engine_events},
    {.metric = Metric::failed_starts,
     .source = sources::kBrokerProcesses,
     .name = "failed_starts",
     .description = "Times that a broker exited with an error before it served. If a drill expects "
                    "some, writes need not resume and the store need not be readable.",
     .value = count_failed_starts},
    {.metric = Metric::route_changes,
     .source = sources::kRoutedSendsSinceFault,
     .name = "route.changes",
     .description = "Times that a producer's route changed after the first fault.",
     .value = field<&RunResult::health, &Health::route_changes>,
     .probe = Probe::engine_events,
     .if_false = Verdict::slo},
    {.metric = Metric::route_removals,
     .source = sources::kRegistrations,
     .name = "route.removals",
     .description = "Broker addresses that name servers dropped, summed over the name servers.",
     .value = field<&RunResult::health, &Health::route_removals>,
     .probe = Probe::engine_events,
     .if_false = Verdict::slo},
    {.metric = Metric::route_unwritable,
     .source = sources::kRoutedSends,
     .name = "route.unwritable",
     .description = "The longest time from a producer getting a route without a writable queue "
                    "until any producer got one with such a queue, or until the load ended.",
     .value = field<&RunResult::health, &Health::route_unwritable_ns>,
     .unit = Unit::time,
     .probe = Probe::engine_events,
     .if_false = Verdict::slo},
};

constexpr MetricDef kMessages[] = {
    {.metric = Metric::acked_loss,
     .source = sources::kAckedMessages,
     .name = "acked_loss",
     .description = "Messages that got SEND_OK and are not stored.",
     .value = lost_messages,
     .needs = kStore},
    {.metric = Metric::excused_loss,
     .source = sources::kAckedMessages,
     .name = "excused_loss",
     .description =
         "Lost messages inside a [window](../guide/exploration.md#excused-losses) that the "
         "configuration leaves open. If a drill allows or names this metric, they are "
         "not part of `acked_loss`.",
     .value = field<&RunResult::loss, &LossReport::excused>,
     .needs = kStore | kExpectation,
     .probe = Probe::engine_events},
    {.metric = Metric::flushed_loss,
     .source = sources::kAckedMessages,
     .name = "flushed_loss",
     .description = "The part of `acked_loss` that the verified broker had flushed, so no "
                    "asynchronous flush or copy explains it.",
     .value = field<&RunResult::loss, &LossReport::lost_flushed>,
     .needs = kStore,
     .probe = Probe::engine_events},
    {.metric = Metric::unknown_stored,
     .source = sources::kAllSends,
     .name = "unknown_stored",
     .description = "Sends with an unknown outcome, such as a time-out, that are stored.",
     .value = field<&RunResult::loss, &LossReport::unknown_stored>,
     .needs = kStore},
    {.metric = Metric::unknown_absent,
     .source = sources::kAllSends,
     .name = "unknown_absent",
     .description = "Sends with an unknown outcome that are not stored.",
     .value = field<&RunResult::loss, &LossReport::unknown_absent>,
     .needs = kStore},
    {.metric = Metric::failed_stored,
     .source = sources::kAllSends,
     .name = "failed_stored",
     .description = "Sends that were refused but are stored.",
     .value = field<&RunResult::loss, &LossReport::failed_stored>,
     .needs = kStore,
     .generated = true},
    {.metric = Metric::expired,
     .source = sources::kAckedMessages,
     .name = "expired",
     .description =
         "Acknowledged messages whose file was deleted for its age or to free space. If the "
         "settings did not permit that deletion, they count as `acked_loss`.",
     .value = field<&RunResult::loss, &LossReport::expired>,
     .needs = kStore,
     .probe = Probe::engine_events},
    {.metric = Metric::deleted_with_topic,
     .source = sources::kDeletedTopics,
     .name = "deleted_with_topic",
     .description = "Acknowledged messages that an operator deleted with their topic. They are not "
                    "part of `acked_loss`.",
     .value = field<&RunResult::loss, &LossReport::deleted_with_topic>,
     .needs = kStore},
    {.metric = Metric::duplicates,
     .source = sources::kAllSends,
     .name = "duplicates",
     .description = "Copies of a send beyond the first, including an unanswered attempt that is "
                    "stored next to its retry.",
     .value = field<&RunResult::loss, &LossReport::duplicates>,
     .needs = kStore},
    {.metric = Metric::stored_twice,
     .source = sources::kAllSends,
     .name = "stored_twice",
     .description = "The part of `duplicates` beyond one copy per attempt.",
     .value = field<&RunResult::loss, &LossReport::stored_twice>,
     .needs = kStore,
     .generated = true},
    {.metric = Metric::corruption,
     .source = sources::kAllSends,
     .name = "corruption",
     .description = "Messages with other bytes than were sent, log ranges that are not a record, "
                    "and ConsumeQueue entries that lead to the wrong message. In properties other "
                    "than the key, only zero bytes or a wrong property checksum are noticed.",
     .value = field<&RunResult::loss, &LossReport::corrupt>,
     .needs = kStore},
    {.metric = Metric::torn_records,
     .source = sources::kAllSends,
     .name = "torn_records",
     .description = "The part of `corruption` that is records with an intact body and torn "
                    "properties. An acknowledged one also counts as lost if its key is gone.",
     .value = field<&RunResult::loss, &LossReport::torn>,
     .needs = kStore},
    {.metric = Metric::phantoms,
     .source = sources::kAllSends,
     .name = "phantoms",
     .description = "Stored messages that nobody sent.",
     .value = field<&RunResult::loss, &LossReport::phantoms>,
     .needs = kStore},
    {.metric = Metric::order_violations,
     .source = sources::kAckedMessages,
     .name = "order_violations",
     .description = "Messages that follow, in their queue, a message that the same producer sent "
                    "after they were acknowledged. RocketMQ guarantees no other order.",
     .value = field<&RunResult::order, &OrderReport::violations>,
     .needs = kStore},
    {.metric = Metric::index_missed,
     .source = sources::kIndexedMessages,
     .name = "index.missed",
     .description = "Messages that no index file finds by key.",
     .value = field<&RunResult::loss, &LossReport::index_missed>,
     .needs = kStore | kExpectation,
     .generated = true},
    {.metric = Metric::index_endless,
     .source = sources::kIndexedMessages,
     .name = "index.endless",
     .description = "Messages whose index chain never ends.",
     .value = field<&RunResult::loss, &LossReport::index_endless>,
     .needs = kStore | kExpectation,
     .generated = true},
    {.metric = Metric::replicas_unequal,
     .source = sources::kReplicaRecords,
     .name = "replicas.unequal",
     .description = "Records in which a slave that is serving at `judge` differs from its master, "
                    "where both have a log.",
     .value = field<&RunResult::loss, &LossReport::replicas_unequal>,
     .needs = kStore | kExpectation,
     .generated = true},
    {.metric = Metric::latent_loss,
     .source = sources::kAuditedCopies,
     .name = "latent_loss",
     .description = "Acked messages that the worst surviving broker would lose at its next "
                    "restart, or if it became the master.",
     .value = [](const RunResult& run, const Expectation&) -> MetricValue {
       return run.copies.empty() ? 0
                                 : std::ranges::max(run.copies, {}, &CopyAudit::missing).missing;
     },
     .needs = kStore},
    {.metric = Metric::properties_broken,
     .source = sources::kProperties,
     .name = "properties_broken",
     .description = "The engine's `always` properties that were false.",
     .value = count_broken_properties,
     .probe = Probe::engine_events},
};

constexpr MetricDef kConsumers[] = {
    {.metric = Metric::delivered,
     .source = sources::kOwedMessages,
     .name = "delivered",
     .description = "Messages delivered, counted once per consumer group.",
     .value = field<&RunResult::deliveries, &DeliveryReport::delivered>,
     .needs = kStore},
    {.metric = Metric::delivered_again,
     .source = sources::kDeliveries,
     .name = "delivered_again",
     .description = "Repeated deliveries to the same consumer group.",
     .value = field<&RunResult::deliveries, &DeliveryReport::again>,
     .needs = kStore},
    {.metric = Metric::undelivered,
     .source = sources::kQueuedMessages,
     .name = "undelivered",
     .description = "Messages in the final queues that were not delivered. A message that a retry "
                    "has stored in two queues counts for each.",
     .value = field<&RunResult::deliveries, &DeliveryReport::undelivered>,
     .needs = kStore},
    {.metric = Metric::delivery_skipped,
     .source = sources::kDeliveries,
     .name = "delivery_skipped",
     .description = "The part of `undelivered` that a consumer skipped.",
     .value = field<&RunResult::deliveries, &DeliveryReport::skipped>,
     .needs = kStore},
    {.metric = Metric::expired_unread,
     .source = sources::kOwedMessages,
     .name = "expired_unread",
     .description = "The part of `expired` that a consumer group of the topic had not read.",
     .value = field<&RunResult::deliveries, &DeliveryReport::expired_unread>,
     .needs = kStore,
     .probe = Probe::engine_events},
    {.metric = Metric::delivered_gone,
     .source = sources::kDeliveries,
     .name = "delivered_gone",
     .description = "Delivered messages that can no longer be read and have not expired.",
     .value = field<&RunResult::deliveries, &DeliveryReport::gone>,
     .needs = kStore,
     .generated = true},
    {.metric = Metric::delivered_out_of_order,
     .source = sources::kDeliveries,
     .name = "delivered_out_of_order",
     .description = "Messages that a consumer group first got after a later one of their queue. "
                    "For an ordered consumer, also after a later one with their sharding key.",
     .value = field<&RunResult::deliveries, &DeliveryReport::out_of_order>,
     .needs = kStore,
     .generated = true},
    {.metric = Metric::delivery_first,
     .source = sources::kStartedConsumer,
     .name = "delivery.first",
     .description = "The time from the start of a consumer to its first message.",
     .value = first_delivery,
     .unit = Unit::time_or_never,
     .owner = Owner::consumer,
     .if_false = Verdict::slo},
    {.metric = Metric::delivery_backlog_rate,
     .source = sources::kBacklog,
     .name = "delivery.backlog_rate",
     .description = "The messages sent before a consumer's start that it got, divided by the time "
                    "from its start to the last of them.",
     .value = backlog_rate,
     .unit = Unit::per_second,
     .owner = Owner::consumer,
     .if_false = Verdict::slo},
    {.metric = Metric::delivery_rewind,
     .source = sources::kDeliveries,
     .name = "delivery.rewind",
     .description =
         "How long before the first fault the oldest redelivered record was first delivered.",
     .value = field<&RunResult::deliveries, &DeliveryReport::rewind_ns>,
     .unit = Unit::time,
     .needs = kStore,
     .if_false = Verdict::slo,
     .generated = true},
    {.metric = Metric::effects_done,
     .source = sources::kDeliveries,
     .name = "effects.done",
     .description = "Orders whose stock was reserved.",
     .value = field<&RunResult::deliveries, &DeliveryReport::effects, &LedgerReport::done>,
     .needs = kStore | kInventory},
    {.metric = Metric::effects_twice,
     .source = sources::kDeliveries,
     .name = "effects.twice",
     .description = "Orders whose stock was reserved more than once.",
     .value = field<&RunResult::deliveries, &DeliveryReport::effects, &LedgerReport::twice>,
     .needs = kStore | kInventory},
    {.metric = Metric::effects_missing,
     .source = sources::kDeliveries,
     .name = "effects.missing",
     .description = "Orders that were consumed, but whose stock was not reserved.",
     .value = field<&RunResult::deliveries, &DeliveryReport::effects, &LedgerReport::missing>,
     .needs = kStore | kInventory},
};

template <auto Part, auto Member>
MetricValue deferred_field(const RunResult& run, const Expectation&) {
  const auto& part = run.deferred.*Part;
  if (!part) return 0;
  return (*part).*Member;
}

constexpr MetricDef kDeferred[] = {
    {.metric = Metric::retry_failures,
     .source = sources::kFailingDeliveries,
     .name = "retry.failures",
     .description = "Times that a consumer failed on a message.",
     .value = deferred_field<&DeferredReport::retries, &RetryReport::failures>,
     .needs = kStore},
    {.metric = Metric::retry_sent_back,
     .source = sources::kRetries,
     .name = "retry.sent_back",
     .description =
         "Failures after which a broker accepted the message for a retry or as a dead letter.",
     .value = deferred_field<&DeferredReport::retries, &RetryReport::sent_back>,
     .needs = kStore},
    {.metric = Metric::retry_redelivered,
     .source = sources::kRetries,
     .name = "retry.redelivered",
     .description = "Deliveries from retry topics. They are not part of `delivered_again`.",
     .value = deferred_field<&DeferredReport::retries, &RetryReport::redelivered>,
     .needs = kStore},
    {.metric = Metric::retry_succeeded,
     .source = sources::kRetries,
     .name = "retry.succeeded",
     .description = "Failed messages that the consumer group processed later.",
     .value = deferred_field<&DeferredReport::retries, &RetryReport::succeeded>,
     .needs = kStore},
    {.metric = Metric::retry_waiting,
     .source = sources::kRetries,
     .name = "retry.waiting",
     .description = "Failed messages that are still waiting for their next delivery.",
     .value = deferred_field<&DeferredReport::retries, &RetryReport::waiting>,
     .needs = kStore},
    {.metric = Metric::retry_dead_letters,
     .source = sources::kFinishedRetries,
     .name = "retry.dead_letters",
     .description = "Failed messages that are in the consumer group's dead-letter topic.",
     .value = deferred_field<&DeferredReport::retries, &RetryReport::dead_letters>,
     .needs = kStore},
    {.metric = Metric::retry_lost,
     .source = sources::kRetries,
     .name = "retry.lost",
     .description = "Failed messages that a broker accepted for a retry, and that are not "
                    "processed, waiting, expired or dead letters.",
     .value = deferred_field<&DeferredReport::retries, &RetryReport::lost>,
     .needs = kStore},
    {.metric = Metric::delayed_waiting,
     .source = sources::kDelayedMessages,
     .name = "delayed.waiting",
     .description = "Acknowledged delayed or timed messages that the broker still holds back.",
     .value = deferred_field<&DeferredReport::delays, &DelayReport::waiting>,
     .needs = kStore},
    {.metric = Metric::delayed_stranded,
     .source = sources::kDelayedMessages,
     .name = "delayed.stranded",
     .description = "The part of `acked_loss` that is stored in a delay level or the timer's "
                    "topic, where the broker has skipped it or has stalled.",
     .value = deferred_field<&DeferredReport::delays, &DelayReport::stranded>,
     .needs = kStore},
    {.metric = Metric::delayed_early,
     .source = sources::kDelayedDeliveries,
     .name = "delayed.early",
     .description = "Delayed or timed messages that a consumer got before their delay had passed.",
     .value = deferred_field<&DeferredReport::delays, &DelayReport::early>,
     .needs = kStore},
    {.metric = Metric::delayed_lateness,
     .source = sources::kDelayedArrivals,
     .name = "delayed.lateness",
     .description =
         "The longest time from the start of a send plus its delay until every consumer group has "
         "the message. See [waiting messages](scenarios.md#delayed-and-transactional-messages).",
     .value = deferred_field<&DeferredReport::delays, &DelayReport::lateness_ns>,
     .unit = Unit::time,
     .needs = kStore,
     .if_false = Verdict::slo},
    {.metric = Metric::transaction_checks,
     .source = sources::kTransactions,
     .name = "transaction.checks",
     .description = "Times that a broker asked a producer about a transaction and reached it.",
     .value = deferred_field<&DeferredReport::transactions, &TransactionReport::checks>,
     .needs = kStore},
    {.metric = Metric::transaction_rolled_back,
     .source = sources::kTransactions,
     .name = "transaction.rolled_back",
     .description = "Acknowledged half messages whose local transaction failed.",
     .value = deferred_field<&DeferredReport::transactions, &TransactionReport::rolled_back>,
     .needs = kStore},
    {.metric = Metric::transaction_leaked,
     .source = sources::kTransactions,
     .name = "transaction.leaked",
     .description = "Messages that reached their queue or a consumer although their transaction "
                    "did not commit.",
     .value = deferred_field<&DeferredReport::transactions, &TransactionReport::leaked>,
     .needs = kStore},
    {.metric = Metric::transaction_waiting,
     .source = sources::kTransactions,
     .name = "transaction.waiting",
     .description = "Committed transactions whose half message is still waiting for a check.",
     .value = deferred_field<&DeferredReport::transactions, &TransactionReport::waiting>,
     .needs = kStore},
    {.metric = Metric::transaction_stranded,
     .source = sources::kTransactions,
     .name = "transaction.stranded",
     .description = "The part of `acked_loss` whose half message is stored, but which the broker "
                    "no longer checks.",
     .value = deferred_field<&DeferredReport::transactions, &TransactionReport::stranded>,
     .needs = kStore},
    {.metric = Metric::transaction_lateness,
     .source = sources::kCommittedArrivals,
     .name = "transaction.lateness",
     .description =
         "The longest time from the commit of a local transaction until every consumer group has "
         "the message. See [waiting messages](scenarios.md#delayed-and-transactional-messages).",
     .value = deferred_field<&DeferredReport::transactions, &TransactionReport::lateness_ns>,
     .unit = Unit::time,
     .needs = kStore,
     .if_false = Verdict::slo},
};

constexpr MetricDef kSends[] = {
    {.metric = Metric::send_acked,
     .source = sources::kSendsSinceInject,
     .name = "send.acked",
     .description = "Acknowledged sends.",
     .value = sends_or_attempts<&SendsReport::acked, &BrokerCounts::sends_acked>,
     .owner = Owner::sender_or_broker,
     .if_false = Verdict::slo},
    {.metric = Metric::send_failed,
     .source = sources::kAllSends,
     .name = "send.failed",
     .description = "Sends of the whole run that ended without SEND_OK.",
     .value = count_failed_sends,
     .if_false = Verdict::slo},
    {.metric = Metric::status,
     .source = sources::kAllSends,
     .name = "status.NAME",
     .description =
         "Sends of the whole run that ended with one [status](measurements.md#statuses), "
         "such as `status.service-not-available`.",
     .value = sends_with_status,
     .if_false = Verdict::slo},
    {.metric = Metric::send_busy,
     .source = sources::kSendsSinceInject,
     .name = "send.busy",
     .description = "Attempts that a broker refused with SYSTEM_BUSY.",
     .value = sends_or_attempts<&SendsReport::busy, &BrokerCounts::sends_busy>,
     .owner = Owner::sender_or_broker,
     .if_false = Verdict::slo},
    {.metric = Metric::send_page_cache_busy,
     .source = sources::kAllSends,
     .name = "send.page_cache_busy",
     .description = "Sends whose last attempt got PCBUSY_CLEAN_QUEUE, because a put had held the "
                    "CommitLog's lock for `osPageCacheBusyTimeOutMills`.",
     .value = sends_with_busy_page_cache,
     .if_false = Verdict::slo},
    {.metric = Metric::send_p50,
     .source = sources::kSendsSinceInject,
     .name = "send.p50",
     .description = "The median time from the start of a send to its end. It includes retries, but "
                    "not the wait for an `in_flight` slot.",
     .value = sends_field<&SendsReport::p50_ns>,
     .unit = Unit::time,
     .owner = Owner::sender,
     .if_false = Verdict::slo},
    {.metric = Metric::send_p99,
     .source = sources::kSendsSinceInject,
     .name = "send.p99",
     .description = "The 99th percentile of the time of a send.",
     .value = sends_field<&SendsReport::p99_ns>,
     .unit = Unit::time,
     .owner = Owner::sender,
     .if_false = Verdict::slo},
    {.metric = Metric::send_longest,
     .source = sources::kSendsSinceInject,
     .name = "send.longest",
     .description = "The longest time of a send.",
     .value = sends_field<&SendsReport::longest_ns>,
     .unit = Unit::time,
     .owner = Owner::sender,
     .if_false = Verdict::slo},
};

constexpr MetricDef kOutages[] = {
    {.metric = Metric::rto,
     .source = sources::kSendsSinceFault,
     .name = "rto",
     .description = "The longer of `rto.fault` and `rto.client`. The summary shows it as the time "
                    "for which writes were down, less any time in which no producer tried to send.",
     .value = longer_outage,
     .unit = Unit::time_or_never,
     .needs = kOutage,
     .if_false = Verdict::slo},
    {.metric = Metric::rto_fault,
     .source = sources::kSendsSinceFault,
     .name = "rto.fault",
     .description = "The time from the moment that the fault took effect to the first SEND_OK of a "
                    "send that started after it.",
     .value = field<&RunResult::rto, &RtoReport::fault_ns>,
     .unit = Unit::time_or_never,
     .needs = kOutage,
     .if_false = Verdict::slo},
    {.metric = Metric::rto_client,
     .source = sources::kSendsSinceFault,
     .name = "rto.client",
     .description = "The longest time, since the first fault, from a send that was not "
                    "acknowledged in time to the first SEND_OK of a later send to the same topic. "
                    "Sends through a proxy and direct sends are measured apart.",
     .value = field<&RunResult::rto, &RtoReport::client_ns>,
     .unit = Unit::time_or_never,
     .needs = kOutage,
     .if_false = Verdict::slo},
    {.metric = Metric::rto_steady,
     .source = sources::kSteadyRate,
     .name = "rto.steady",
     .description = "The time until the start of the first five seconds that each have at least "
                    "99% of the acknowledgement rate of the last five seconds of `warm`.",
     .value = field<&RunResult::rto, &RtoReport::steady_ns>,
     .unit = Unit::time_or_never,
     .needs = kOutage,
     .if_false = Verdict::slo},
    {.metric = Metric::stage,
     .source = sources::kStageTimes,
     .name = "stage.NAME",
     .description =
         "The part of `rto.fault` that was spent in one [stage](measurements.md#stages), "
         "such as `stage.process_start` or `stage.recover`. If `rto.client` is longer and spent "
         "more time in that stage, that time counts, except for the ten coarser stages.",
     .value = time_in_stage,
     .unit = Unit::time_or_never,
     .needs = kOutage,
     .if_false = Verdict::slo},
};

constexpr MetricDef kBrokerGroups[] = {
    {.metric = Metric::group_acked_loss,
     .source = sources::kAckedMessages,
     .name = "group.acked_loss",
     .description = "The part of `acked_loss` that the group had acknowledged. Without `of`, the "
                    "most of any group.",
     .value = loss_of_group,
     .owner = Owner::group,
     .needs = kStore},
    {.metric = Metric::group_outage,
     .source = sources::kGroupSends,
     .name = "group.outage",
     .description =
         "The longest time in which the group was down for its clients, or `never` if "
         "it was still down when the load ended. Without `of`, the longest of any group.",
     .value = outage_of_group,
     .unit = Unit::time_or_never,
     .owner = Owner::group,
     .needs = kOutage,
     .if_false = Verdict::slo},
};

constexpr MetricDef kBrokers[] = {
    {.metric = Metric::recovery_steady,
     .source = sources::kBrokerRate,
     .name = "recovery.steady",
     .description = "The time from the end of the last fault until this broker's rate is steady, "
                    "as for `rto.steady`. It is `never` if a fault has not ended.",
     .value = broker_recovery,
     .unit = Unit::time_or_never,
     .owner = Owner::broker,
     .needs = kFault,
     .probe = Probe::broker_counters,
     .if_false = Verdict::slo},
    {.metric = Metric::pull_missed,
     .source = sources::kPulls,
     .name = "pull.missed",
     .description = "Lookups for pulls, including held ones, that found no message in any "
                    "incarnation (`getMessageMissTimes`).",
     .value = broker_field<&BrokerCounts::get_miss_times>,
     .owner = Owner::broker,
     .probe = Probe::broker_counters,
     .if_false = Verdict::slo},
    {.metric = Metric::registration_gap,
     .source = sources::kRegistrations,
     .name = "registration.gap",
     .description = "The longest time in one incarnation without an accepted registration, "
                    "including the time from its start and, for the last one, to the end of the "
                    "load. Name servers drop a broker after 120 s.",
     .value = broker_field<&BrokerCounts::registration_gap_max_ns>,
     .unit = Unit::time,
     .owner = Owner::broker,
     .needs = kNameServer,
     .probe = Probe::broker_counters,
     .if_false = Verdict::slo},
    {.metric = Metric::recovery_needless_bytes,
     .source = sources::kRecoveryScans,
     .name = "recovery.needless_bytes",
     .description = "The most that a recovery read before the position that the checkpoint timers, "
                    "one index file and the start of a file explain at the first fault.",
     .value = field<&RunResult::needless_scan_bytes>,
     .unit = Unit::bytes,
     .probe = Probe::engine_events,
     .if_false = Verdict::slo,
     .generated = true},
};

constexpr MetricDef kWaits[] = {
    {.metric = Metric::wait_longest,
     .source = sources::kKernelCalls,
     .name = "wait.PLACE.longest",
     .description = "The longest wait at the wait site PLACE.",
     .value = wait_field<&PlaceWaits::longest_ns>,
     .unit = Unit::time,
     .owner = Owner::waiter,
     .probe = Probe::kernel_waits,
     .if_false = Verdict::slo},
    {.metric = Metric::wait_total,
     .source = sources::kKernelCalls,
     .name = "wait.PLACE.total",
     .description = "The sum of all waits at the wait site PLACE.",
     .value = wait_field<&PlaceWaits::total_ns>,
     .unit = Unit::time,
     .owner = Owner::waiter,
     .probe = Probe::kernel_waits,
     .if_false = Verdict::slo},
    {.metric = Metric::wait_count,
     .source = sources::kKernelCalls,
     .name = "wait.PLACE.count",
     .description = "The number of waits at the wait site PLACE.",
     .value = wait_field<&PlaceWaits::count>,
     .owner = Owner::waiter,
     .probe = Probe::kernel_waits},
};

constexpr MetricDef kDisks[] = {
    {.metric = Metric::disk_reads_per_s,
     .source = sources::kDiskInHold,
     .name = "disk.reads_per_s",
     .description = "Read commands per second.",
     .value = disk_figure<reads_per_second>,
     .unit = Unit::per_second,
     .owner = Owner::disk_host,
     .probe = Probe::disk_counters},
    {.metric = Metric::disk_read_bytes_per_s,
     .source = sources::kDiskInHold,
     .name = "disk.read_bytes_per_s",
     .description = "Bytes read per second.",
     .value = disk_figure<read_bytes_per_second>,
     .unit = Unit::per_second,
     .owner = Owner::disk_host,
     .probe = Probe::disk_counters},
    {.metric = Metric::disk_read_await,
     .source = sources::kDiskReads,
     .name = "disk.read_await",
     .description = "The mean time of a read.",
     .value = disk_figure<read_await_ns>,
     .unit = Unit::time,
     .owner = Owner::disk_host,
     .probe = Probe::disk_counters,
     .if_false = Verdict::slo},
    {.metric = Metric::disk_queue_hundredths,
     .source = sources::kDiskInHold,
     .name = "disk.queue_hundredths",
     .description = "The mean queue length (iostat's `avgqu-sz`) times 100.",
     .value = disk_figure<queue_hundredths>,
     .owner = Owner::disk_host,
     .probe = Probe::disk_counters},
    {.metric = Metric::disk_busy_percent,
     .source = sources::kDiskInHold,
     .name = "disk.busy_percent",
     .description = "The share of the time in which the disk had a command (iostat's `%util`).",
     .value = disk_figure<busy_percent>,
     .unit = Unit::percent,
     .owner = Owner::disk_host,
     .probe = Probe::disk_counters},
    {.metric = Metric::disk_hit_percent,
     .source = sources::kCachedReads,
     .name = "disk.hit_percent",
     .description =
         "The page cache hit ratio, as cachestat counts it. Unused read-ahead lowers it.",
     .value = disk_figure<hit_percent>,
     .unit = Unit::percent,
     .owner = Owner::disk_host,
     .probe = Probe::file_counters},
    {.metric = Metric::stale_reads,
     .source = sources::kSharedDiskSends,
     .name = "stale_reads",
     .description = "Blocks of a shared disk that the reservation holder, or its mount, read from "
                    "the device's page cache while the media had other data.",
     .value = field<&RunResult::ownership, &OwnershipReport::stale_reads>,
     .probe = Probe::disk_ownership},
    {.metric = Metric::foreign_writes,
     .source = sources::kSharedDiskSends,
     .name = "foreign_writes",
     .description = "Blocks of a shared disk that received bytes from a host other than the owner, "
                    "or bytes cached before the ownership began.",
     .value = field<&RunResult::ownership, &OwnershipReport::foreign_writes>,
     .probe = Probe::disk_ownership},
};

constexpr MetricDef kFencedBrokers[] = {
    {.metric = Metric::interrupted_recoveries,
     .source = sources::kBrokerProcesses,
     .name = "interrupted_recoveries",
     .description =
         "Preemptions of a live node during its recovery. A node counts as dead if its prober has "
         "ended, or if it once wrote no lease for two thirds of `recovery_misses` intervals.",
     .value = fencing_field<&FencingReport::interrupted_recoveries>,
     .needs = kFencing,
     .probe = Probe::engine_events},
    {.metric = Metric::dual_writers,
     .source = sources::kBrokerProcesses,
     .name = "dual_writers",
     .description =
         "Times that both hosts had a broker process and permission to write to the device.",
     .value = fencing_field<&FencingReport::dual_writers>,
     .needs = kFencing,
     .probe = Probe::engine_events},
    {.metric = Metric::unfenced_takeovers,
     .source = sources::kBrokerProcesses,
     .name = "unfenced_takeovers",
     .description = "Recoveries that began without the reservation.",
     .value = fencing_field<&FencingReport::unfenced_takeovers>,
     .needs = kFencing,
     .probe = Probe::engine_events},
    {.metric = Metric::blind_renewals,
     .source = sources::kBrokerProcesses,
     .name = "blind_renewals",
     .description = "Two lease renewals in a row while a write of that host had hung for a whole "
                    "window. A write that is only slow does not count.",
     .value = fencing_field<&FencingReport::blind_renewals>,
     .needs = kFencing,
     .probe = Probe::engine_events},
    {.metric = Metric::ghost_acks,
     .source = sources::kAckedMessages,
     .name = "ghost_acks",
     .description = "SEND_OKs from a host that had lost the disk, for records that it had not "
                    "flushed by then (with ASYNC_FLUSH: not appended).",
     .value = fencing_field<&FencingReport::ghost_acks>,
     .needs = kFencing,
     .probe = Probe::engine_events},
    {.metric = Metric::loss_beyond_ghost_acks,
     .source = sources::kAckedMessages,
     .name = "loss_beyond_ghost_acks",
     .description = "Lost acknowledged messages that are not ghost acks.",
     .value = lost_without_ghost_acks,
     .needs = kFencing | kStore,
     .probe = Probe::engine_events},
    {.metric = Metric::takeovers,
     .source = sources::kBrokerProcesses,
     .name = "takeovers",
     .description = "Times that a broker resumed service on either host, including failbacks. For "
                    "a program in any mode, its moves to another host.",
     .value = count_takeovers,
     .needs = kFencing,
     .probe = Probe::engine_events},
    {.metric = Metric::rto_service,
     .source = sources::kFaults,
     .name = "rto.service",
     .description = "The time from the fault until the broker serves, for the longest takeover "
                    "that is not a failback; never, if there is none. With health checks, it is at "
                    "least the time for which the disk stayed on a host that was cut off from all "
                    "others. Use rto.client for what clients see.",
     .value = takeover_time,
     .unit = Unit::time_or_never,
     .needs = kFencing | kOutage,
     .probe = Probe::engine_events,
     .if_false = Verdict::slo},
    {.metric = Metric::rto_service_error,
     .source = sources::kFaults,
     .name = "rto.service.error",
     .description =
         "The absolute difference between `rto.service` and the time that the settings predict.",
     .value = takeover_time_error,
     .unit = Unit::time_or_never,
     .needs = kFencing | kOutage,
     .probe = Probe::engine_events,
     .if_false = Verdict::slo},
    {.metric = Metric::needless_handovers,
     .source = sources::kBrokerProcesses,
     .name = "needless_handovers",
     .description = "Times that the health checks made a master give up the disk, although no "
                    "network fault was active in the first half of the health window.",
     .value = fencing_field<&FencingReport::needless_handovers>,
     .needs = kFencing,
     .probe = Probe::engine_events},
    {.metric = Metric::masterless,
     .source = sources::kBrokerProcesses,
     .name = "masterless",
     .description = "The longest time without a serving holder after the last fault ended.",
     .value = fencing_field<&FencingReport::masterless_ns>,
     .unit = Unit::time,
     .needs = kFencing,
     .probe = Probe::engine_events,
     .if_false = Verdict::slo},
    {.metric = Metric::unreserved,
     .source = sources::kBrokerProcesses,
     .name = "unreserved",
     .description = "The longest time in which a broker ran on an unreserved disk.",
     .value = fencing_field<&FencingReport::unreserved_ns>,
     .unit = Unit::time,
     .needs = kFencing,
     .probe = Probe::engine_events,
     .if_false = Verdict::slo},
    {.metric = Metric::two_masters,
     .source = sources::kBrokerProcesses,
     .name = "two_masters",
     .description = "The longest time in which both probers were in the state Master. This is "
                    "harmless while `dual_writers` is 0.",
     .value = fencing_field<&FencingReport::two_masters_ns>,
     .unit = Unit::time,
     .needs = kFencing,
     .probe = Probe::engine_events,
     .if_false = Verdict::slo},
};

constexpr MetricFamily kFamilies[] = {
    {"Messages", kMessages},
    {"Consumers", kConsumers},
    {"Retries, delayed messages and transactions", kDeferred},
    {"Pop consumers", kPopMetrics},
    {"Sends", kSends},
    {"Outage", kOutages},
    {"Recovery", kRecoveryMetrics},
    {"Brokers", kBrokers},
    {"Processes, disk space and routes", kCluster},
    {"Waits in the kernel", kWaits},
    {"Disks", kDisks},
    {"Broker groups", kBrokerGroups},
    {"Fenced brokers", kFencedBrokers},
    {"Elections", kFailoverMetrics},
    {"Kubernetes", kKubernetesMetrics},
    {"Your own programs", kCheckMetrics},
};

constexpr auto kDefinitions = [] {
  std::array<const MetricDef*, static_cast<std::size_t>(Metric::count_)> by_metric{};
  for (const MetricFamily& family : kFamilies) {
    for (const MetricDef& row : family.metrics)
      by_metric[static_cast<std::size_t>(row.metric)] = &row;
  }
  return by_metric;
}();

constexpr int rows_of(Metric metric) {
  int rows = 0;
  for (const MetricFamily& family : kFamilies) {
    for (const MetricDef& row : family.metrics) rows += row.metric == metric ? 1 : 0;
  }
  return rows;
}

constexpr bool each_metric_has_one_row() {
  for (std::size_t i = 0; i < kDefinitions.size(); ++i) {
    if (rows_of(static_cast<Metric>(i)) != 1) return false;
  }
  return true;
}
static_assert(each_metric_has_one_row());

}  // namespace

std::span<const MetricFamily> metric_families() { return kFamilies; }

const MetricDef& definition_of(Metric metric) {
  ENSURE(metric < Metric::count_);
  return *kDefinitions[static_cast<std::size_t>(metric)];
}

std::string_view text_of(Owner owner) {
  switch (owner) {
    case Owner::none: break;
    case Owner::sender: return "producer or writer";
    case Owner::sender_or_broker: return "producer, broker or writer";
    case Owner::waiter: return "broker, writer, reader or standby";
    case Owner::broker: return "broker";
    case Owner::consumer: return "consumer";
    case Owner::group: return "broker group";
    case Owner::disk_host: return "host with its own disk";
  }
  return {};
}

std::string_view name_of(Metric metric) {
  return metric < Metric::count_ ? definition_of(metric).name : "unnamed";
}

std::vector<std::string_view> stage_names() {
  std::vector<std::string_view> names;
  names.reserve(kStages + kDetailedStages);
  for (std::size_t i = 0; i < kStages; ++i) names.push_back(name_of(static_cast<Stage>(i)));
  for (std::size_t i = 0; i < kDetailedStages; ++i) {
    names.push_back(name_of(static_cast<DetailedStage>(i)));
  }
  return names;
}

std::string quantity_of(const Expectation& expectation) {
  if (expectation.metric == Metric::stage) return "stage." + expectation.stage;
  if (expectation.metric == Metric::status) return "status." + expectation.stage;
  std::string name(name_of(expectation.metric));
  if (is_of_waits(expectation.metric)) {
    const std::string_view kPlace = "PLACE";
    name.replace(name.find(kPlace), kPlace.size(), drydock::name_of(expectation.place));
  }
  return expectation.process.empty() ? name : name + " of " + expectation.process;
}

std::string text_of(const Expectation& expectation) {
  std::string text = quantity_of(expectation);
  text += " ";
  text += name_of(expectation.comparison);
  text += " ";
  if (!expectation.bound) {
    text += "never";
  } else {
    text += is_time(expectation.metric) ? duration_text(*expectation.bound)
                                        : std::to_string(*expectation.bound);
  }
  if (expectation.over == Over::every_run) return text + " in every run";
  text += expectation.over == Over::total ? " in total" : " at ";
  if (expectation.over != Over::total) text += name_of(expectation.over);
  if (expectation.seeds_at_least == 1) return text;
  return text + " of at least " + std::to_string(expectation.seeds_at_least) + " seeds";
}

std::optional<Probe> missing_probe(const Expectation& expectation, const RunResult& run) {
  std::optional<Probe> needed = definition_of(expectation.metric).probe;
  if (may_be_of_broker(expectation.metric) && !expectation.process.empty() &&
      std::ranges::count(run.sends, expectation.process, &SendsReport::producer) == 0) {
    needed = Probe::broker_counters;
  }
  // The simulator derives these from the output and the system calls of RocketMQ's jars. All other
  // worlds lack the kernel's waits.
  using enum Metric;
  constexpr std::array kSeenByTracer = {process_deaths,
                                        route_changes,
                                        route_unwritable,
                                        flushed_loss,
                                        expired,
                                        expired_unread,
                                        interrupted_recoveries,
                                        dual_writers,
                                        unfenced_takeovers,
                                        blind_renewals,
                                        ghost_acks,
                                        loss_beyond_ghost_acks,
                                        takeovers,
                                        rto_service,
                                        rto_service_error,
                                        needless_handovers,
                                        masterless,
                                        unreserved,
                                        two_masters,
                                        elections,
                                        failover,
                                        set_single_copy,
                                        shared_epochs};
  if (!run.missing_probes.contains(Probe::kernel_waits) &&
      std::ranges::count(kSeenByTracer, expectation.metric) > 0)
    return std::nullopt;
  // Only the model of a JVM reports safepoints, and only Drydock's broker uses processor time.
  if ((expectation.place == WaitPlace::safepoint || expectation.place == WaitPlace::cpu) &&
      !run.missing_probes.contains(Probe::kernel_waits))
    needed = Probe::engine_events;
  return needed && run.missing_probes.contains(*needed) ? needed : std::nullopt;
}

Reading read_metric(const Expectation& expectation, const RunResult& run) {
  const MetricDef& metric = definition_of(expectation.metric);
  Reading reading{metric.value(run, expectation), metric.source.examine(run, expectation)};
  if (missing_part(expectation, metric.source, run.scope.lacks) ||
      (metric.has(kStore) && !run.loss.read))
    reading.examined.count = 0;
  return reading;
}

std::string_view why_unmeasured(const Expectation& expectation, const RunResult& run) {
  return definition_of(expectation.metric).source.examine(run, expectation).no_value;
}

std::map<Metric, MetricValue> cluster_metrics(const RunResult& run) {
  std::map<Metric, MetricValue> values;
  if (!run.has_figures()) return values;
  for (const MetricDef* const row : kDefinitions) {
    if (row->needs_owner() || row->owner == Owner::waiter || row->metric == Metric::stage) continue;
    if (row->metric == Metric::status) continue;
    if (!run.has_own_load() && !applies_to_programs(row->metric, run.has_sends())) continue;
    // The run alone does not say whether these two needs were met.
    if (row->has(kExpectation) || row->has(kInventory)) continue;
    if (row->owner == Owner::group && run.groups.empty()) continue;
    if ((row->has(kControllers) || row->has(kElections)) && !run.failover) continue;
    if (row->has(kKubernetes) && !run.kubernetes_events) continue;
    if ((row->has(kStore) && !run.loss.read) || (row->has(kFencing) && !run.fencing) ||
        (row->needs_fault() && !run.fault_took_effect())) {
      continue;
    }
    const Expectation whole{.metric = row->metric};
    if (missing_probe(whole, run) || !why_unmeasured(whole, run).empty()) continue;
    values[row->metric] = row->value(run, whole);
  }
  return values;
}

std::vector<RunProperty> broken_properties(const RunResult& run) {
  std::vector<RunProperty> broken;
  for (std::size_t i = 0; i < run.properties.size(); ++i) {
    const auto property = static_cast<RunProperty>(i);
    const bool held = run.properties[i].held == run.properties[i].checked;
    if (!held && kind_of(property) == PropertyKind::always) broken.push_back(property);
  }
  return broken;
}

std::span<const Metric> damage_metrics() {
  static constexpr auto kDamage = std::to_array({Metric::acked_loss,
                                                 Metric::group_acked_loss,
                                                 Metric::excused_loss,
                                                 Metric::corruption,
                                                 Metric::order_violations,
                                                 Metric::delivery_skipped,
                                                 Metric::effects_missing,
                                                 Metric::effects_twice,
                                                 Metric::retry_lost,
                                                 Metric::delayed_early,
                                                 Metric::transaction_leaked,
                                                 Metric::pop_lost,
                                                 Metric::pop_early,
                                                 Metric::properties_broken,
                                                 Metric::stale_reads,
                                                 Metric::foreign_writes,
                                                 Metric::dual_writers,
                                                 Metric::unfenced_takeovers,
                                                 Metric::interrupted_recoveries,
                                                 Metric::blind_renewals,
                                                 Metric::shared_epochs,
                                                 Metric::torn_records,
                                                 Metric::check_missing,
                                                 Metric::check_unexpected,
                                                 Metric::check_repeated,
                                                 Metric::check_out_of_order,
                                                 Metric::check_stalls,
                                                 Metric::check_assertions});
  return kDamage;
}

bool is_time(Metric metric) {
  const Unit unit = definition_of(metric).unit;
  return unit == Unit::time || unit == Unit::time_or_never;
}
bool is_outage(Metric metric) { return definition_of(metric).has(kOutage); }
bool is_of_store(Metric metric) { return definition_of(metric).has(kStore); }
bool is_of_fencing(Metric metric) { return definition_of(metric).has(kFencing); }
bool is_of_sends(Metric metric) {
  return definition_of(metric).owner == Owner::sender || may_be_of_broker(metric);
}
bool may_be_of_broker(Metric metric) {
  return definition_of(metric).owner == Owner::sender_or_broker;
}
bool is_of_stages(Metric metric) { return metric == Metric::stage; }
bool is_of_waits(Metric metric) { return definition_of(metric).owner == Owner::waiter; }
bool is_of_broker(Metric metric) { return definition_of(metric).owner == Owner::broker; }
bool is_of_consumer(Metric metric) { return definition_of(metric).owner == Owner::consumer; }
bool is_of_disks(Metric metric) { return definition_of(metric).owner == Owner::disk_host; }

}  // namespace drydock::reports
