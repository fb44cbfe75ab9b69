#include "reports/expect/sources.hpp"

#include <algorithm>
#include <array>

#include "reports/latency/latency.hpp"
#include "reports/rto/steady.hpp"

namespace drydock::reports {
namespace {

constexpr auto kDrillParts = std::to_array<DrillPartDef>({
    {"broker", "broker", "Add one under topology/brokers."},
    {"slave", "slave", "Add a broker with the role slave."},
    {"name-server", "name server", "Add one under topology/name_servers."},
    {"routed-producer", "producer that asks a name server",
     "Add a name server, and remove the producer's key 'broker'."},
    {"consumer", "consumer",
     "Add one under load/consumers. The main job has one with --faults late-kill."},
    {"failing-consumer", "consumer with the key 'fails'", "Add one under load/consumers."},
    {"pop-consumer", "consumer with the key 'pop'", "Add one, and use --world sim-rocketmq."},
    {"delayed-producer", "producer with the key 'delay_level' or 'delay'",
     "Add one under load/producers."},
    {"transactional-producer", "producer with the key 'transaction'",
     "Add one under load/producers."},
    {"shared-disk", "shared disk", "Add one under topology/disks."},
    {"cpu", "host with the key 'cpu'", "Without it, work takes no time; add it to a host."},
    {"memory", "host with the key 'memory'",
     "Without it, memory never runs out; add it to a host."},
    {"jvm", "Java program", "Add a broker, or give a writer the key 'jvm'."},
    {"index", "message index", "Set messageIndexEnable=true."},
    {"elections", "election in this mode", "Use Controller or DLedger mode."},
    {"topic-deletion", "deletion of a topic", "Add the fault operator.delete-topic."},
    {"send-details", "record of a gRPC producer's attempts, routes and exact errors",
     "Expect send.failed or duplicates, or use a remoting producer with the key 'proxy'."},
    {"retry-details", "record of the retries of a gRPC or broadcast consumer",
     "Expect undelivered, or give the key 'fails' only to other consumers."},
    {"direct-sends", "record of what a proxy has waited for", "Expect rto instead."},
    {"checked-order", "order among the messages of a gRPC consumer without the key 'ordered'",
     "Add that key, and give the producer 'keys'."},
});
static_assert(kDrillParts.size() == static_cast<std::size_t>(DrillPart::count_));

// The gRPC client hides its attempts and routes, and has one error for all failed connections. A
// proxy gives most refusals of a broker the same code.
bool needs_send_details(const Expectation& expectation) {
  constexpr auto kPassedOn =
      std::to_array<std::string_view>({"acked", "slave-not-available", "flush-disk-timeout",
                                       "flush-slave-timeout", "system-busy", "timed-out"});
  const Metric metric = expectation.metric;
  return metric == Metric::send_busy || metric == Metric::stored_twice ||
         metric == Metric::failed_stored || metric == Metric::route_changes ||
         metric == Metric::route_unwritable ||
         (metric == Metric::status && std::ranges::count(kPassedOn, expectation.stage) == 0);
}

// Behind a proxy, a run cannot tell these stages apart.
bool needs_direct_sends(const Expectation& expectation) {
  constexpr auto kMerged = std::to_array<std::string_view>(
      {"registration", "route_refresh", "unknown", "client_retry", "route", "client"});
  return expectation.metric == Metric::stage && std::ranges::count(kMerged, expectation.stage) > 0;
}

std::int64_t sends_of_whole_run(const RunResult& run) {
  const LossReport& loss = run.loss;
  return loss.acked + std::max(run.health.sends_failed(),
                               loss.failed + loss.unknown_stored + loss.unknown_absent);
}

Examined examine_acked(const RunResult& run, const Expectation& expectation) {
  const auto group = std::ranges::find(run.groups, expectation.process, &GroupReport::name);
  return {group == run.groups.end() ? run.loss.acked : group->acked};
}

Examined examine_all_sends(const RunResult& run, const Expectation& /*expectation*/) {
  return {sends_of_whole_run(run)};
}

// An expectation about a broker examines all sends, because any of them could have gone there.
Examined examine_sends_since_inject(const RunResult& run, const Expectation& expectation) {
  const bool of_broker =
      std::ranges::count(run.brokers, expectation.process, &BrokerCounts::broker) > 0;
  return {sends_of(run, of_broker ? "" : expectation.process).sends};
}

Examined examine_faults(const RunResult& run, const Expectation& /*expectation*/) {
  return {std::ranges::count_if(
      run.faults, [](const FaultFact& fault) { return fault.breaks && fault.began_ns >= 0; })};
}

// If the load had not ended, a fault has silenced the clients, and that silence is the outage.
Examined examine_sends_since_fault(const RunResult& run, const Expectation& expectation) {
  std::int64_t sends = 0;
  for (const FaultFact& fault : run.faults) {
    if (!fault.breaks || fault.began_ns < 0) continue;
    sends =
        std::max({sends, fault.reach.value_or(FaultReach()).sends, std::int64_t{!run.all_sent}});
  }
  // Nobody knows whether writes would have resumed if the producers had had more messages.
  const bool ran_out = run.all_sent && !run.rto.fault_ns && !expectation.bound;
  return {ran_out ? 0 : sends};
}

// A group that nobody has used may have been down all the time.
Examined examine_group_sends(const RunResult& run, const Expectation& expectation) {
  Examined found = examine_sends_since_fault(run, expectation);
  for (const GroupReport& group : run.groups) {
    const bool named = expectation.process == group.name;
    if (named && group.is_unused()) return {};
    const std::int64_t bound_ns = group.unserved_producers > 0 ? kOpenEndedNs : group.unnoticed_ns;
    if (bound_ns == 0 || !(named || expectation.process.empty())) continue;
    ++found.rest;
    found.bound_ns = std::max(found.bound_ns.value_or(0), bound_ns);
  }
  return found;
}

Examined examine_steady_rate(const RunResult& run, const Expectation& expectation) {
  const Steady steady = run.rto.steady;
  if (steady == Steady::no_baseline && run.fault_took_effect())
    return {.no_value = "no send was acknowledged before the fault"};
  if (steady == Steady::load_too_short && run.fault_took_effect())
    return {.no_value = "the load ended less than 5 s after writes had resumed"};
  return examine_sends_since_fault(run, expectation);
}

Examined examine_broker_rate(const RunResult& run, const Expectation& expectation) {
  const auto broker = std::ranges::find(run.brokers, expectation.process, &BrokerCounts::broker);
  if (broker == run.brokers.end() || broker->recovery_ns != kSteadyUntold)
    return {std::max<std::int64_t>(sends_of_whole_run(run), 1)};
  return {.no_value =
              "it needs a fault, acknowledgements from that broker before it, and 5 s of "
              "load after it"};
}

// A limit on a stage that did not occur says nothing. A claim that it does not occur does.
Examined examine_stage(const RunResult& run, const Expectation& expectation) {
  const bool is_limit = (expectation.comparison == Comparison::less ||
                         expectation.comparison == Comparison::less_equal) &&
                        expectation.bound.value_or(0) > 1;
  bool absent = false;
  for (std::size_t i = 0; run.rto.stages_ns && i < kStages; ++i)
    absent |= name_of(static_cast<Stage>(i)) == expectation.stage && run.rto.stages_ns->at(i) == 0;
  for (std::size_t i = 0; run.rto.detailed_stages_ns && i < kDetailedStages; ++i) {
    absent |= name_of(static_cast<DetailedStage>(i)) == expectation.stage &&
              run.rto.detailed_stages_ns->at(i) == 0 &&
              run.rto.stages_of_longer_outage().value_or(DetailedStageTimes{}).at(i) == 0;
  }
  return is_limit && absent ? Examined() : examine_sends_since_fault(run, expectation);
}

template <auto Examine>
Examined examine_recovery(const RunResult& run, const Expectation& expectation) {
  if (run.fault_took_effect() && !run.recovery) return {.no_value = "there is no broker"};
  return Examine(run, expectation);
}

Examined examine_recovered_consumers(const RunResult& run, const Expectation& expectation) {
  if (run.consumers.empty()) return {.no_value = "no consumer has started"};
  Examined found = examine_recovery<examine_sends_since_fault>(run, expectation);
  found.rest = run.recovery.value_or(RecoveryReport()).groups_left_out;
  if (found.rest == 0) return found;
  const auto has_group = [](const Account& account) { return !account.group.empty(); };
  if (found.rest >= std::ranges::count_if(run.accounts, has_group))
    return {.no_value = "the consumers get only delayed or transactional messages"};
  found.bound_ns = kOpenEndedNs;
  return found;
}

Examined examine_recovered_index(const RunResult& run, const Expectation& expectation) {
  if (run.recovery && !run.recovery->index_read) return {.no_value = "a broker has no index"};
  return examine_recovery<examine_faults>(run, expectation);
}

Examined examine_properties(const RunResult& run, const Expectation& /*expectation*/) {
  std::int64_t checks = 0;
  for (const PropertyCount& property : run.properties) checks += property.checked;
  return {checks};
}

Examined examine_deliveries(const RunResult& run, const Expectation& /*expectation*/) {
  return {run.deliveries.delivered};
}

Examined examine_owed(const RunResult& run, const Expectation& /*expectation*/) {
  const DeliveryReport& report = run.deliveries;
  return {report.delivered + report.undelivered + report.expired_unread};
}

// A message that its broker still holds back is in no queue yet.
Examined examine_queued(const RunResult& run, const Expectation& expectation) {
  return {examine_owed(run, expectation).count,
          run.deferred.delays.value_or(DelayReport()).waiting +
              run.deferred.transactions.value_or(TransactionReport()).waiting};
}

Examined examine_started_consumer(const RunResult& run, const Expectation& expectation) {
  return {std::ranges::count(run.consumers, expectation.process, &ConsumerFacts::consumer) *
          run.loss.acked};
}

Examined examine_backlog(const RunResult& run, const Expectation& expectation) {
  const auto own = std::ranges::find(run.consumers, expectation.process, &ConsumerFacts::consumer);
  return {own != run.consumers.end() && own->backlog_per_s > 0 ? 1 : 0};
}

Examined examine_pulls(const RunResult& run, const Expectation& expectation) {
  const auto broker = std::ranges::find(run.brokers, expectation.process, &BrokerCounts::broker);
  if (broker == run.brokers.end()) return {.no_value = "that broker has not run"};
  return {broker->get_found_times + broker->get_miss_times};
}

// A part of DeferredReport is unset if its workload never started.
template <auto Part, auto Examine>
Examined examine_deferred(const RunResult& run, const Expectation& expectation) {
  if (!(run.deferred.*Part)) return {.no_value = "no client of that kind has run"};
  return Examine(run, expectation);
}

Examined examine_failures(const RunResult& run, const Expectation& /*expectation*/) {
  return {run.deferred.retries.value_or(RetryReport()).failures};
}

Examined examine_finished_retries(const RunResult& run, const Expectation& /*expectation*/) {
  const RetryReport retries = run.deferred.retries.value_or(RetryReport());
  return {retries.failures, retries.waiting};
}

Examined examine_delayed_deliveries(const RunResult& run, const Expectation& /*expectation*/) {
  return {run.deferred.delays.value_or(DelayReport()).lateness_ns ? run.deliveries.delivered : 0};
}

Examined examine_popped(const RunResult& run, const Expectation& /*expectation*/) {
  const PopReport pops = run.deferred.pops.value_or(PopReport());
  return {pops.processed + pops.waiting + pops.lost};
}

template <auto Part>
Examined examine_arrivals(const RunResult& run, const Expectation& /*expectation*/) {
  const auto& part = run.deferred.*Part;
  if (!part || !part->lateness_ns) return {.no_value = "no such message reached a consumer"};
  Examined found{std::max<std::int64_t>(run.deliveries.delivered, 1)};
  if constexpr (requires { part->awaited; }) {
    found.rest = part->awaited.count;
    found.bound_ns = part->awaited.lateness_bound_ns;
  }
  return found;
}

Examined examine_processes(const RunResult& run, const Expectation& /*expectation*/) {
  return {std::max<std::int64_t>(std::ssize(run.replicas), 1)};
}

Examined examine_disk_samples(const RunResult& run, const Expectation& expectation) {
  return {run.health.disk_used_percent.contains(expectation.process) ? 1 : 0};
}

// Returns the counters of the phase `hold`. They are empty if the disk had faults, and all of them
// were over by then.
DiskUse disk_in_hold(const RunResult& run, const std::string& host) {
  const auto disk = std::ranges::find(run.disks, host, &DiskUse::host);
  if (disk == run.disks.end()) return {};
  bool before = false;
  bool during = false;
  for (const FaultFact& fault : run.faults) {
    // Only a fault of a disk has a file system.
    if (fault.began_ns < 0 || fault.file_system.empty() || !fault.hits(host)) continue;
    (fault.ended_ns >= 0 && fault.ended_ns <= disk->began_ns ? before : during) = true;
  }
  return before && !during ? DiskUse() : *disk;
}

Examined examine_hold(const RunResult& run, const Expectation& expectation) {
  const DiskUse disk = disk_in_hold(run, expectation.process);
  return {(disk.ended_ns - disk.began_ns + 999'999) / 1'000'000};
}

template <auto Member>
Examined examine_disk(const RunResult& run, const Expectation& expectation) {
  return {disk_in_hold(run, expectation.process).*Member};
}

Examined examine_kernel_calls(const RunResult& run, const Expectation& /*expectation*/) {
  std::int64_t calls = sends_of_whole_run(run);
  for (const WaitFact& wait : run.waits) calls += wait.count;
  return {calls};
}

constexpr std::string_view kNoAck = "no send was acknowledged";
constexpr std::string_view kNoSend = "nothing was sent";
constexpr std::string_view kCheckLoad = "Check the producers and why their sends fail.";
constexpr std::string_view kLoadEnded = "the producers ran out of messages";
constexpr std::string_view kKeepSending =
    "Raise or remove their 'messages', or let the fault come earlier.";
constexpr std::string_view kNoFault = "no fault took effect";
constexpr std::string_view kCheckFault = "Check the fault's trigger and target.";
constexpr std::string_view kNoDelivery = "no message was delivered";
constexpr std::string_view kCheckConsumer =
    "Check the consumer's topic and 'after' and the brokers' brokerPermission, or lengthen "
    "phases/hold.";
constexpr std::string_view kLetThemFinish =
    "Give the producers a number of 'messages', and lengthen phases/hold.";
constexpr std::string_view kCheckHold =
    "These metrics cover only the phase hold; set phases/inject so that the load and the faults "
    "reach it.";
constexpr std::string_view kLongerLoad = "Lengthen phases/warm, or the load after the recovery.";

}  // namespace

const DrillPartDef& definition_of(DrillPart part) {
  return kDrillParts.at(static_cast<std::size_t>(part));
}

std::optional<DrillPart> missing_part(const Expectation& expectation, const MetricSource& source,
                                      const std::set<DrillPart>& lacks) {
  std::optional<DrillPart> part = source.part;
  if (expectation.place == WaitPlace::cpu) part = DrillPart::cpu;
  if (expectation.place == WaitPlace::memory) part = DrillPart::memory;
  if (expectation.place == WaitPlace::safepoint) part = DrillPart::jvm;
  if (expectation.stage == "flush-slave-timeout") part = DrillPart::slave;
  if (expectation.stage == name_of(DetailedStage::election)) part = DrillPart::elections;
  if (expectation.metric == Metric::delayed_early && lacks.contains(DrillPart::consumer))
    part = DrillPart::consumer;
  if (needs_send_details(expectation) && lacks.contains(DrillPart::send_details))
    part = DrillPart::send_details;
  if (expectation.metric == Metric::delivered_out_of_order &&
      lacks.contains(DrillPart::checked_order))
    part = DrillPart::checked_order;
  if (needs_direct_sends(expectation)) part = DrillPart::direct_sends;
  if (part == DrillPart::failing_consumer && lacks.contains(DrillPart::retry_details))
    part = DrillPart::retry_details;
  return part && lacks.contains(*part) ? part : std::nullopt;
}

namespace sources {

const MetricSource kAckedMessages{"acknowledged messages", examine_acked, kNoAck, kCheckLoad};
const MetricSource kIndexedMessages{"acknowledged messages", examine_acked, kNoAck, kCheckLoad,
                                    DrillPart::index};
const MetricSource kDeletedTopics{"acknowledged messages", examine_acked, kNoAck, kCheckLoad,
                                  DrillPart::topic_deletion};
const MetricSource kAllSends{"sends", examine_all_sends, kNoSend, kCheckLoad};
const MetricSource kSendsSinceInject{
    "sends since `inject` began", examine_sends_since_inject,
    "nothing was sent after the phase warm",
    "Raise or remove the producers' 'messages', or shorten phases/warm."};
const MetricSource kSendsSinceFault{"sends since the fault", examine_sends_since_fault, kLoadEnded,
                                    kKeepSending};
const MetricSource kGroupSends{
    "sends since the fault",
    examine_group_sends,
    "the group got no send, or the producers ran out of messages",
    "Let each producer reach the group often, before the fault and after it: check the topics and "
    "their queues, the producers' 'rate', 'keys' and 'messages', and the length of the phases.",
    std::nullopt,
    "of the groups served a producer too rarely, or never again, to rule out a longer outage"};
const MetricSource kSteadyRate{"sends since the fault", examine_steady_rate, kLoadEnded,
                               kLongerLoad};
const MetricSource kBrokerRate{"sends", examine_broker_rate, kNoSend, kLongerLoad,
                               DrillPart::broker};
const MetricSource kStageTimes{"sends since the fault", examine_stage, "no outage had that stage",
                               "Limit a stage that --verbose shows, or expect this one to be 0."};
const MetricSource kFaults{"faults", examine_faults, kNoFault, kCheckFault};
const MetricSource kRecoveries{"faults", examine_recovery<examine_faults>, kNoFault, kCheckFault,
                               DrillPart::broker};
const MetricSource kRecoveredSends{"sends since the fault",
                                   examine_recovery<examine_sends_since_fault>, kLoadEnded,
                                   kKeepSending, DrillPart::broker};
const MetricSource kRecoveredConsumers{
    "sends since the fault",
    examine_recovered_consumers,
    kLoadEnded,
    "Keep the producers and a consumer running through the fault. For delayed or transactional "
    "messages, limit their lateness instead.",
    DrillPart::consumer,
    "of the consumer groups got no ordinary messages"};
const MetricSource kRecoveredIndex{"faults", examine_recovered_index, kNoFault,
                                   "Set messageIndexEnable=true on every broker.",
                                   DrillPart::index};
const MetricSource kRecoveryScans{
    "recoveries",
    [](const RunResult& run, const Expectation&) { return Examined{run.scope.recoveries}; },
    "no broker has recovered a store", "Add a fault that restarts a broker.", DrillPart::broker};
const MetricSource kReplicaRecords{
    "compared records",
    [](const RunResult& run, const Expectation&) {
      return Examined{run.scope.replica_records, run.scope.empty_replicas};
    },
    "no serving slave has any of its master's records",
    "Lengthen phases/hold until the slaves run again, and check their brokerName.",
    DrillPart::slave,
    "of the slaves had nothing to compare"};
const MetricSource kAuditedCopies{
    .counts = "copies of acked messages",
    .examine =
        [](const RunResult& run, const Expectation&) {
          Examined found;
          for (const CopyAudit& copy : run.copies) {
            found.count += copy.compared;
            if (copy.state != CopyState::intact && copy.compared == 0) found.rest += run.loss.acked;
          }
          return found;
        },
    .if_none = "no surviving copy of an acked message was audited",
    .remedy = "Every broker must run at the end; see phases/repair. Runs on Linux have no audit.",
    .rest = "copies of acked messages are on a broker that could not be read"};

const MetricSource kProperties{"checks of properties", examine_properties,
                               "no property was checked", kCheckLoad, DrillPart::broker};

const MetricSource kOwedMessages{"messages due to consumers", examine_owed,
                                 "no message was due to a running consumer", kCheckConsumer,
                                 DrillPart::consumer};
const MetricSource kQueuedMessages{
    "messages due to consumers",
    examine_queued,
    "no message was due to a running consumer",
    "Check that a send succeeds, and that the consumer starts in time. For delayed messages, limit "
    "the producers' 'messages' and lengthen phases/hold.",
    DrillPart::consumer,
    "of the messages were still held back at the end"};
const MetricSource kDeliveries{"deliveries", examine_deliveries, kNoDelivery, kCheckConsumer,
                               DrillPart::consumer};
const MetricSource kStartedConsumer{"acknowledged messages", examine_started_consumer,
                                    "the consumer never started, or nothing was acknowledged",
                                    kCheckConsumer, DrillPart::consumer};
const MetricSource kBacklog{"backlogs", examine_backlog, "the consumer read no backlog",
                            "Start it later with 'after'.", DrillPart::consumer};
const MetricSource kPulls{"lookups for pulls", examine_pulls, "no pull reached a store",
                          kCheckConsumer, DrillPart::consumer};

const MetricSource kFailingDeliveries{
    "deliveries", examine_deferred<&DeferredReport::retries, examine_deliveries>, kNoDelivery,
    kCheckConsumer, DrillPart::failing_consumer};
const MetricSource kRetries{"failed deliveries",
                            examine_deferred<&DeferredReport::retries, examine_failures>,
                            "no consumer failed on a message", "Check the consumer's key 'fails'.",
                            DrillPart::failing_consumer};
const MetricSource kFinishedRetries{
    "failed deliveries",
    examine_deferred<&DeferredReport::retries, examine_finished_retries>,
    "no consumer failed on a message",
    kLetThemFinish,
    DrillPart::failing_consumer,
    "of the messages were still being retried at the end"};
const MetricSource kDelayedMessages{
    "acknowledged messages", examine_deferred<&DeferredReport::delays, examine_acked>, kNoAck,
    "Check the producer. The key 'delay' needs --world sim-rocketmq.", DrillPart::delayed_producer};
const MetricSource kDelayedDeliveries{
    "deliveries", examine_deferred<&DeferredReport::delays, examine_delayed_deliveries>,
    "no delayed message was delivered", "Lengthen phases/hold, or use a shorter delay.",
    DrillPart::delayed_producer};
constexpr std::string_view kLetThemArrive =
    "Keep a consumer running, limit the producers' 'messages', and lengthen phases/hold.";
constexpr std::string_view kStillAwaited = "of the deliveries were due and had not happened";
const MetricSource kDelayedArrivals{"deliveries",
                                    examine_arrivals<&DeferredReport::delays>,
                                    kNoDelivery,
                                    kLetThemArrive,
                                    DrillPart::delayed_producer,
                                    kStillAwaited};
const MetricSource kTransactions{"sends",
                                 examine_deferred<&DeferredReport::transactions, examine_all_sends>,
                                 kNoSend, kCheckLoad, DrillPart::transactional_producer};
const MetricSource kCommittedArrivals{"deliveries",
                                      examine_arrivals<&DeferredReport::transactions>,
                                      kNoDelivery,
                                      kLetThemArrive,
                                      DrillPart::transactional_producer,
                                      kStillAwaited};
const MetricSource kPops{"messages due to pop consumers",
                         examine_deferred<&DeferredReport::pops, examine_popped>,
                         "no message was due to a pop consumer",
                         "Pop consumers need --world sim-rocketmq.", DrillPart::pop_consumer};
const MetricSource kReturnedPops{
    "deliveries", examine_arrivals<&DeferredReport::pops>, kNoDelivery,
    "Let the consumer leave messages unacknowledged, and use --world sim-rocketmq.",
    DrillPart::pop_consumer};

const MetricSource kBrokerProcesses{"brokers", examine_processes, "", "", DrillPart::broker};
const MetricSource kRegistrations{"brokers", examine_processes, "", "", DrillPart::name_server};
const MetricSource kRoutedSends{"sends", examine_all_sends, kNoSend, kCheckLoad,
                                DrillPart::routed_producer};
const MetricSource kRoutedSendsSinceFault{
    "sends since the fault", examine_sends_since_fault, "nothing was sent after a fault",
    "Add a fault, and keep the producers running through it.", DrillPart::routed_producer};
const MetricSource kDiskSamples{"file systems", examine_disk_samples,
                                "the broker's file system was never mounted",
                                "Name a broker that runs.", DrillPart::broker};
const MetricSource kDiskInHold{"milliseconds of `hold`", examine_hold,
                               "hold was empty, or came after the disk's faults", kCheckHold};
const MetricSource kDiskReads{"read commands", examine_disk<&DiskUse::reads>,
                              "the disk had no read during hold", kCheckHold};
const MetricSource kCachedReads{"pages read", examine_disk<&DiskUse::pages_touched>,
                                "no page was read during hold", kCheckHold};
const MetricSource kKernelCalls{"sends and waits", examine_kernel_calls, "no program used a disk",
                                kCheckLoad};
const MetricSource kSharedDiskSends{"sends", examine_all_sends, kNoSend, kCheckLoad,
                                    DrillPart::shared_disk};

}  // namespace sources
}  // namespace drydock::reports
