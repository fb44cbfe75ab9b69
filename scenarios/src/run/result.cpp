#include "scenarios/src/run/result.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>

#include "engine/wire/register_broker.hpp"
#include "reports/delivery/accounts.hpp"
#include "reports/delivery/step_accounts.hpp"
#include "reports/diagnosis/blame.hpp"
#include "reports/groups/groups.hpp"
#include "reports/latency/latency.hpp"
#include "reports/loss/loss.hpp"
#include "reports/loss/provenance.hpp"
#include "reports/loss/windows.hpp"
#include "reports/order/order.hpp"
#include "reports/record/numbers.hpp"
#include "reports/rto/consumer_wait.hpp"
#include "reports/rto/degradation.hpp"
#include "reports/rto/needless_scan.hpp"
#include "reports/rto/outage_timeline.hpp"
#include "reports/rto/recovery.hpp"
#include "reports/rto/rto.hpp"
#include "reports/rto/silences.hpp"
#include "reports/rto/stages.hpp"
#include "reports/rto/steady.hpp"
#include "reports/rto/unstorable.hpp"
#include "scenarios/src/drill/drill_parts.hpp"
#include "scenarios/src/drill/ha_rules.hpp"
#include "scenarios/src/run/deferred_result.hpp"
#include "scenarios/src/run/fault_reach.hpp"

namespace drydock::scenarios {
namespace {

// The checkpoint is written by each thorough flush of the queues, with the time of the last
// thorough flush of the log; recovery takes 3 s off (storage reference, 5.1). One more is for the
// disk.
reports::ScanAllowance allowance_of(const StoreConfiguration& store, std::int64_t calm_until_ns) {
  const Duration age =
      store.flush_consume_queue_thorough_interval + store.flush_interval_consume_queue +
      store.flush_commit_log_thorough_interval + store.flush_interval_commit_log + Duration::s(4);
  return {calm_until_ns - age.count_ns(), store.message_index_enable ? store.index.entries : 0,
          store.mapped_file_size_commit_log};
}

// When the first of them took effect, if that was before `end_ns`.
std::int64_t calm_until(const std::vector<reports::FaultFact>& faults, std::int64_t end_ns) {
  for (const reports::FaultFact& fault : faults) {
    if (fault.began_ns >= 0) end_ns = std::min(end_ns, fault.began_ns);
  }
  return end_ns;
}

// Returns the hosts that a fault has hit, or nothing if they belong to several machines.
std::vector<std::string> hosts_of_one_machine(const Drill& drill, const reports::FaultFact& fault) {
  std::vector<std::string> hosts;
  for (const HostSpec& host : drill.hosts) {
    if (!fault.hits(host.name)) continue;
    if (!hosts.empty() && std::ranges::count(neighbours_of(drill, host.name), hosts.front()) == 0)
      return {};
    hosts.push_back(host.name);
  }
  return hosts;
}

// Returns true if the hosts attach a shared disk, and none has a broker on its own disk.
bool stores_survive(const Drill& drill, const std::vector<std::string>& hosts) {
  bool shared = false;
  for (const std::string& host : hosts) {
    if (shared_disk_of(drill, host) != nullptr) {
      shared = true;
    } else if (std::ranges::count(drill.brokers, host, &BrokerSpec::host) > 0) {
      return false;
    }
  }
  return shared;
}

std::vector<reports::FaultFact> fault_facts(const Cluster& cluster, const faults::Plan& plan) {
  std::vector<reports::FaultFact> facts;
  const auto& statuses = cluster.faults.statuses();
  const auto breaks = [&cluster](const faults::Fault& fault) {
    return faults::breaks(fault.kind) || is_switchover(cluster.drill, fault.kind);
  };
  // After a fault, a demotion is a part of the recovery.
  const auto is_first_harm = [&](std::size_t step) {
    const auto began_ns = [&statuses](std::size_t i) {
      return i < statuses.size() && statuses[i].began_ns >= 0 ? statuses[i].began_ns : INT64_MAX;
    };
    for (std::size_t i = 0; i < plan.faults.size(); ++i) {
      if (breaks(plan.faults[i]) && began_ns(i) <= began_ns(step)) return false;
    }
    return true;
  };
  for (std::size_t i = 0; i < plan.faults.size(); ++i) {
    reports::FaultFact fact;
    fact.kind = faults::name_of(plan.faults[i].kind);
    fact.breaks = breaks(plan.faults[i]) ||
                  (plan.faults[i].kind == faults::FaultKind::operator_demote && is_first_harm(i));
    fact.detail = faults::detail_of(plan.faults[i]);
    fact.target = faults::text_of(plan.faults[i].on);
    if (i < statuses.size() && !statuses[i].target.empty()) fact.target = statuses[i].target;
    const std::vector<std::string> hosts = hosts_of_one_machine(cluster.drill, fact);
    if (faults::of_disk(plan.faults[i].kind) && !hosts.empty()) {
      fact.file_system = cluster.world.host(hosts.front()).file_system();
    }
    if (plan.faults[i].kind == faults::FaultKind::host_destroy &&
        stores_survive(cluster.drill, hosts)) {
      fact.detail = reports::kSharedDiskSurvives;
    }
    if (i < statuses.size()) {
      fact.began_ns = statuses[i].began_ns;
      fact.ended_ns = statuses[i].ended_ns;
    }
    facts.push_back(std::move(fact));
  }
  return facts;
}

// Returns whether SEND_OK waits for a slave, by the masters' configurations and the clients'
// requests.
// After an operator has changed settings, it takes those that the brokers have at the end.
reports::Sends sends(const Cluster& cluster, const reports::RunResult& run, std::int64_t time_ns) {
  if (std::ranges::none_of(cluster.drill.producers, &ProducerSpec::wait_store_ok)) {
    return reports::Sends::wait_for_nobody;
  }
  const auto has_changed_settings = [time_ns](const reports::FaultFact& fault) {
    return fault.kind == "operator.reconfigure" && fault.began_ns >= 0 && fault.began_ns <= time_ns;
  };
  if (std::ranges::any_of(run.faults, has_changed_settings)) {
    const auto waits = [](const Node* broker) {
      return broker->conf().ha.copies_awaited(broker->conf().store.behaviour) > 1;
    };
    return std::ranges::any_of(cluster.nodes.brokers(), waits) ? reports::Sends::wait_for_slave
                                                               : reports::Sends::wait_for_nobody;
  }
  for (std::int32_t group = 0; group < std::ssize(cluster.drill.groups); ++group) {
    if (copies_awaited(cluster.drill, cluster.cell, group) > 1)
      return reports::Sends::wait_for_slave;
  }
  return reports::Sends::wait_for_nobody;
}

reports::RtoReport outage(const Cluster& cluster, const reports::History& history,
                          const PhaseTimes& times, const reports::RunResult& run,
                          std::int64_t fault_ns) {
  const reports::RtoWindow window{fault_ns, times.settle_ns};
  const auto served = reports::first_ack_invoked_after(history, window.fault_ns);
  reports::StageTimes ends = reports::kNoStageEnds;
  if (served) {
    ends = reports::stage_ends(cluster.events.way_back(), sends(cluster, run, *served),
                               window.fault_ns, *served);
    cluster.deployment->refine_stages(run, fault_ns, *served, ends);
  }
  return reports::measure_rto(history, run.baseline, window, ends);
}

// RocketMQ's own deletions are noticed a little later, in its log.
std::int64_t no_deletion_until_ns(const reports::Health& health) {
  using enum reports::TroubleKind;
  const auto first = std::ranges::find_if(health.troubles, [](const reports::Trouble& each) {
    return each.kind == expiry || each.kind == forced_deletion;
  });
  return first == health.troubles.end() ? 0 : first->first_ns - Duration::s(5).count_ns();
}

// Returns the producer whose SEND_OK arrived at that time, or null.
const reports::ProducerRecord* producer_served_at(const reports::History& history,
                                                  std::int64_t acked_ns) {
  for (const reports::SendTimes& send : history.times_since(acked_ns - 1)) {
    if (send.outcome == reports::SendOutcome::acked && send.completed_ns == acked_ns)
      return &history.producers.at(send.producer);
  }
  return nullptr;
}

// Returns when the producer first sent after a fault of its own process, or else -1.
std::int64_t producer_back_ns(const reports::History& history,
                              const reports::ProducerRecord* producer,
                              const reports::FaultFact& fault) {
  const std::int64_t since_ns = fault.began_ns;
  if (producer == nullptr || !fault.hits(producer->name) || !reports::stops_a_process(&fault))
    return -1;
  for (const reports::SendTimes& send : history.times_since(since_ns)) {
    if (send.invoked_ns > since_ns && &history.producers[send.producer] == producer)
      return send.invoked_ns;
  }
  return -1;
}

// Divides the time from `begin_ns` to `served_ns`, in which `fault` kept sends from succeeding.
reports::DetailedStageTimes detailed_stages(const Cluster& cluster, const reports::RunResult& run,
                                            const reports::FaultFact& fault, std::int64_t begin_ns,
                                            std::int64_t served_ns) {
  const reports::History& history = cluster.recorder.history();
  const reports::ProducerRecord* const producer = producer_served_at(history, served_ns);
  const bool through_proxy =
      cluster.experiment.world().rocketmq && producer != nullptr && producer->through_proxy;
  const reports::StageTimeline timeline = reports::outage_timeline(
      cluster.events.way_back(), run.faults,
      {fault, served_ns, sends(cluster, run, served_ns), through_proxy,
       producer_back_ns(history, producer, fault)},
      cluster.deployment->failover_timeline(run, fault.began_ns, served_ns));
  return reports::split_timeline(timeline, begin_ns, served_ns);
}

// Fills in the detailed stages of rto.fault and of rto.client, which began at `client_began_ns`.
void take_detailed_stages(const Cluster& cluster, std::int64_t client_began_ns,
                          reports::RunResult& run) {
  reports::RtoReport& rto = run.rto;
  const reports::FaultFact& counted = *run.fault();
  if (rto.fault_ns) {
    rto.detailed_stages_ns =
        detailed_stages(cluster, run, counted, counted.began_ns, counted.began_ns + *rto.fault_ns);
  }
  if (!rto.client_ns) return;
  const reports::FaultFact* cause = nullptr;
  for (const reports::FaultFact& fault : run.faults) {
    if (!fault.breaks || fault.began_ns < 0 || fault.began_ns > client_began_ns) continue;
    if (cause == nullptr || fault.began_ns > cause->began_ns) cause = &fault;
  }
  rto.client_stages_ns = cause == nullptr ? reports::DetailedStageTimes{}
                                          : detailed_stages(cluster, run, *cause, client_began_ns,
                                                            client_began_ns + *rto.client_ns);
}

// Returns true if a fault may have kept a client from sending. Its silence is then an outage.
bool clients_were_hit(const Drill& drill, const std::vector<reports::FaultFact>& faults) {
  const auto hit = [&faults](const ProducerSpec& producer) {
    return std::ranges::any_of(faults, [&producer](const reports::FaultFact& fault) {
      return fault.breaks && (fault.hits(producer.name) || fault.hits(producer.host));
    });
  };
  // A writer of a file runs on the host whose disk the drill tests.
  // The silences of the user's programs always count.
  return !drill.writers.empty() || drill.measures_programs() ||
         std::ranges::any_of(drill.producers, hit);
}

// Each fault's own outage, and that of the one that counts.
void take_outages(const Cluster& cluster, const reports::History& history, const PhaseTimes& times,
                  reports::RunResult& run) {
  std::int64_t first_ns = std::numeric_limits<std::int64_t>::max();
  std::int64_t down_ns = 0;  // The longest outage without its idle times.
  const auto count_down = [&](std::int64_t began_ns, std::optional<std::int64_t> length_ns) {
    if (!length_ns || *length_ns <= down_ns) return;
    down_ns = std::max(down_ns, reports::without_idle_time(history, began_ns, *length_ns));
  };
  for (reports::FaultFact& fault : run.faults) {
    if (!fault.breaks || fault.began_ns < 0) continue;
    first_ns = std::min(first_ns, fault.began_ns);
    const auto served = reports::first_ack_invoked_after(history, fault.began_ns);
    if (served) fault.rto_fault_ns = *served - fault.began_ns;
    std::optional<std::int64_t> next_ns;
    for (const reports::FaultFact& other : run.faults) {
      const bool later = other.breaks && other.began_ns > fault.began_ns;
      if (later && (!next_ns || other.began_ns < *next_ns)) next_ns = other.began_ns;
    }
    const reports::ClientOutage own = reports::client_outage(history, fault.began_ns, next_ns);
    fault.rto_client_ns = own.length_ns;
    count_down(fault.began_ns, fault.rto_fault_ns);
    count_down(own.began_ns, own.length_ns);
  }
  const reports::FaultFact* const counted = run.fault();
  if (counted == nullptr || counted->began_ns < 0) return;
  run.rto = outage(cluster, history, times, run, counted->began_ns);
  run.health.early_outage_ns = reports::outage_before_faults(history, run.faults, first_ns);
  // A thin load has no usual rate.
  const bool thin = std::ranges::any_of(cluster.drill.producers,
                                        [](const auto& each) { return each.thin.has_value(); });
  run.health.degradation = reports::measure_degradation(
      history, thin ? reports::BaselineReport() : run.baseline, {first_ns, times.settle_ns});
  // The longest of all faults, whichever of them counts; never, if one of them ended all writes.
  const reports::ClientOutage longest = reports::client_outage(history, first_ns, std::nullopt);
  run.rto.client_ns = longest.length_ns;
  for (const reports::FaultFact& fault : run.faults) {
    if (!fault.rto_fault_ns && !fault.rto_client_ns) run.rto.client_ns.reset();
  }
  take_detailed_stages(cluster, longest.began_ns, run);
  if (!run.rto.fault_ns || !run.rto.client_ns || clients_were_hit(cluster.drill, run.faults))
    return;
  count_down(longest.began_ns, longest.length_ns);
  run.health.idle_ns = std::max({*run.rto.fault_ns, *run.rto.client_ns, down_ns}) - down_ns;
}

// From when on each broker has had as much to do as before, once the last fault was over.
void take_recoveries(const reports::History& history, const PhaseTimes& times,
                     reports::RunResult& run) {
  std::int64_t over_ns = -1;
  for (const reports::FaultFact& fault : run.faults) {
    if (fault.breaks && fault.began_ns >= 0 && fault.ended_ns < 0) return;
    if (fault.breaks) over_ns = std::max(over_ns, fault.ended_ns);
  }
  const reports::RtoWindow window{over_ns, times.settle_ns};
  for (std::size_t i = 0; i < run.brokers.size(); ++i) {
    run.brokers[i].recovery_ns = reports::steady_at_broker(history, static_cast<std::int32_t>(i),
                                                           times.warm_ns, times.inject_ns, window);
  }
}

std::optional<reports::RecoveryReport> recovery_of(const Cluster& cluster,
                                                   const reports::RunResult& run) {
  const auto has_index = [](const BrokerConfiguration& broker) {
    return broker.store.message_index_enable;
  };
  reports::RecoveryFacts facts{.way = cluster.events.way_back(),
                               .deliveries_of =
                                   [&cluster](std::uint64_t key) {
                                     return cluster.recorder.deliveries().deliveries_of(key);
                                   },
                               .index_read = reads_index(cluster.cell) &&
                                             std::ranges::all_of(cluster.cell.brokers, has_index)};
  for (std::int32_t group = 0; group < std::ssize(cluster.drill.groups); ++group)
    facts.has_master.push_back(!cluster.writable(group).empty());
  return reports::measure_recovery(cluster.recorder.history(), run, facts);
}

// Returns a running slave of the group that has the record but refuses pulls, if the group has no
// master that a consumer can be expected to reach. Returns an empty name otherwise.
std::string unreadable_slave(const Cluster& cluster, const reports::RunResult& run,
                             std::int32_t group, std::int64_t offset, std::int64_t time_ns) {
  std::string slave;
  for (const reports::BrokerLife& life : cluster.events.way_back().lives) {
    const bool serves = life.serving_ns >= 0 && life.serving_ns <= time_ns &&
                        (life.exited_ns < 0 || life.exited_ns > time_ns);
    const reports::ReplicaFacts& replica = run.replicas.at(life.broker);
    if (!serves || replica.group != group) continue;
    if (!reports::is_slave_at(replica, run, time_ns)) {
      if (!reports::is_hit_at(replica, run, time_ns)) return "";
    } else if (cluster.events.store_facts(life.broker, time_ns).appended_to > offset &&
               !reports::is_hit_at(replica, run, time_ns)) {
      if (cluster.cell.brokers[life.broker].serves_pulls_as_slave()) return "";
      if (slave.empty()) slave = replica.broker;
    }
  }
  return slave;
}

reports::ConsumerWait consumer_wait(const Cluster& cluster, const PhaseTimes& times,
                                    const reports::RunResult& run) {
  if (!run.fault_took_effect() || !run.loss.read) return {};
  const reports::ConsumerWaitFacts facts{
      [&](std::uint64_t key) { return cluster.recorder.deliveries().deliveries_of(key); },
      [&](std::int32_t group, std::int64_t offset, std::int64_t time_ns) {
        return unreadable_slave(cluster, run, group, offset, time_ns);
      },
      times.judge_ns};
  return reports::longest_consumer_wait(cluster.recorder.history(), run.loss, facts);
}

std::vector<reports::ReplicaFacts> replica_facts(const Cluster& cluster, const ReadBack& read_back,
                                                 std::int64_t fault_ns) {
  std::vector<reports::ReplicaFacts> replicas;
  const std::vector<BrokerSpec>& brokers = cluster.drill.brokers;
  for (std::size_t i = 0; i < brokers.size(); ++i) {
    reports::ReplicaFacts replica;
    replica.broker = brokers[i].name;
    replica.role = brokers[i].role;
    replica.store = cluster.events.store_facts(i, fault_ns);
    replica.destroyed = cluster.deployment->store_destroyed(cluster.nodes.broker(i));
    replica.host = brokers[i].host;
    replica.read = read_back.read_broker(i);
    replica.group = group_of(cluster.drill, i);
    replica.master_begins = cluster.events.master_begins(i);
    replica.serving = cluster.serving(cluster.nodes.broker(i));
    replicas.push_back(std::move(replica));
  }
  const std::vector<WriterSpec>& writers = cluster.drill.writers;
  for (std::size_t i = 0; i < writers.size(); ++i) {
    reports::ReplicaFacts file;
    file.broker = writers[i].name;
    file.role = "writer";
    file.store = cluster.events.store_facts(brokers.size() + i, fault_ns);
    file.destroyed = cluster.world.host(writers[i].host).destroyed();
    file.host = writers[i].host;
    file.read = read_back.read_file(i);
    replicas.push_back(std::move(file));
  }
  return replicas;
}

std::int64_t needless_scan_bytes(const Cluster& cluster, std::int64_t calm_until_ns) {
  std::int64_t most = 0;
  for (std::size_t broker = 0; broker < cluster.cell.brokers.size(); ++broker) {
    const std::optional<std::int64_t> start = cluster.events.earliest_scan(broker);
    if (!start) continue;
    const reports::ScanAllowance allowance =
        allowance_of(cluster.cell.brokers[broker].store, calm_until_ns);
    most = std::max(
        most, reports::needless_scan_bytes(cluster.recorder.history(),
                                           group_of(cluster.drill, broker), *start, allowance));
  }
  return most;
}

// Replaces the groups' outages with those in `served`, and keeps their counts of sends.
void take_group_outages(const Cluster& cluster, const reports::History& served,
                        const PhaseTimes& times, reports::RunResult& run) {
  const auto groups = reports::measure_groups(cluster.drill.groups, served, run, times.settle_ns);
  for (std::size_t i = 0; i < groups.size(); ++i) {
    run.groups[i].outage_ns = groups[i].outage_ns;
    run.groups[i].resumed = groups[i].resumed;
    run.groups[i].unserved_producers = groups[i].unserved_producers;
    run.groups[i].unnoticed_ns = groups[i].unnoticed_ns;
  }
}

// Fills in the loss of the groups that were read, in a run that could not read all of them.
void count_loss_of_read_groups(const reports::History& history, reports::FinalStore partial,
                               const std::vector<bool>& groups_read, reports::RunResult& run) {
  for (std::size_t group = 0; group < run.groups.size(); ++group)
    run.groups[group].read = groups_read[group];
  partial.read = true;
  const reports::LossReport loss = reports::check_loss(history, partial, run.replicas);
  for (const reports::LostMessage& message : loss.lost) {
    reports::GroupReport& group = run.groups.at(static_cast<std::size_t>(message.group));
    if (group.read) ++group.lost;
  }
}

// Explains a run in which no send was acknowledged. Returns an empty string for other runs.
std::string why_no_ack(const Cluster& cluster) {
  const Recorder& recorder = cluster.recorder;
  if (recorder.latest_acked_invocation_ns() >= 0 || cluster.cell.brokers.empty()) return "";
  std::string why = recorder.failures().most_frequent();
  const std::int64_t limit = master_of(cluster.drill, cluster.cell).store.max_message_size;
  const auto too_large = [&](const ProducerSpec& producer) { return producer.body_bytes > limit; };
  if (recorder.failures().include(SendDetail::message_illegal) &&
      std::ranges::any_of(cluster.drill.producers, too_large)) {
    return fmt::format("{}: the message body is larger than maxMessageSize={}", why, limit);
  }
  const std::int32_t allowed = master_of(cluster.drill, cluster.cell).broker_permission;
  if (!why.empty() && (allowed & permission::kWrite) == 0)
    return fmt::format("{}: brokerPermission={} does not allow writes", why, allowed);
  const int copies = copies_awaited(cluster.drill, cluster.cell);
  const auto slaves = slaves_of(cluster.drill, 0);
  if (!why.empty() && copies > slaves + 1) {
    return fmt::format(
        "{}: a send waits for {} copies, but {} has {}", why, copies,
        has_several_groups(cluster.drill) ? cluster.drill.groups.front() : "the cluster",
        reports::counted(slaves, "slave"));
  }
  return why;
}

reports::Health health_of(const Cluster& cluster, std::int64_t load_end_ns) {
  reports::Health health = cluster.vitals.health(load_end_ns);
  health.failed_sends = cluster.recorder.failures().all();
  for (const auto& [slave, time_ns] : cluster.events.origins().diverged_ns()) {
    health.troubles.push_back(
        {reports::TroubleKind::diverged_slave, cluster.drill.brokers[slave].name, "", time_ns, 1});
  }
  std::ranges::stable_sort(health.troubles, {}, &reports::Trouble::first_ns);
  return health;
}

// Returns when the middle one of the duplicated sends ended, or -1.
std::int64_t time_of_duplicates(const reports::History& history, const reports::FinalStore& store) {
  std::vector<bool> seen(history.sends.size() + 1);
  std::vector<std::int64_t> repeated_ns;
  for (const reports::StoredCopy& copy : store.copies) {
    if (!history.has(copy.key) || !copy.in_queue) continue;
    if (seen[copy.key]) {
      const reports::SendRecord send = history.sends[copy.key - 1];
      repeated_ns.push_back(std::max(send.completed_ns, send.invoked_ns));
    }
    seen[copy.key] = true;
  }
  return repeated_ns.empty() ? -1 : reports::quantile(std::move(repeated_ns), 50);
}

// Returns none unless the drill distinguishes the losses that its configuration permits.
std::optional<reports::LossWindows> loss_windows(const Cluster& cluster,
                                                 const reports::FinalStore& store,
                                                 const reports::RunResult& run) {
  const Drill& drill = cluster.drill;
  if (drill.brokers.empty() || !asks_for(cluster.cell, reports::Metric::excused_loss)) return {};
  std::vector<reports::BrokerPromise> promises;
  for (const Node* const broker : cluster.nodes.brokers()) {
    const StoreConfiguration& own = cluster.cell.brokers[broker->index].store;
    const int copies = copies_awaited(drill, cluster.cell, broker->group);
    promises.push_back(
        {.sync_flush = own.dledger ? own.behaviour.hardened(BehaviourSwitch::raft_acks_before_sync)
                                   : own.flush_disk_type == FlushDiskType::sync_flush,
         .transient_pool = own.has_pool_as_master(),
         .waits_for_every_slave = copies > 1 && copies > slaves_of(drill, broker->group),
         .on_shared_disk = !broker->volume.empty(),
         .elected = broker->configuration->ha.controller_mode,
         .waits_for_set = broker->configuration->ha.waits_for_set(own.behaviour),
         .majority = own.dledger});
  }
  const reports::History& history = cluster.recorder.history();
  std::vector<bool> waiting;
  for (const reports::ProducerRecord& producer : history.producers) {
    const auto spec = std::ranges::find(drill.producers, producer.name, &ProducerSpec::name);
    waiting.push_back(spec == drill.producers.end() || spec->wait_store_ok);
  }
  return reports::LossWindows(history, store, run, std::move(promises), std::move(waiting));
}

std::vector<reports::StoreTrace> store_traces(const Cluster& cluster,
                                              const std::vector<reports::LostMessage>& lost) {
  std::int64_t lowest = std::numeric_limits<std::int64_t>::max();
  for (const reports::LostMessage& message : lost) {
    if (message.physical_offset >= 0) lowest = std::min(lowest, message.physical_offset);
  }
  std::vector<reports::StoreTrace> traces;
  const std::vector<BrokerSpec>& brokers = cluster.drill.brokers;
  for (std::size_t i = 0; i < brokers.size(); ++i) {
    traces.push_back({brokers[i].name, brokers[i].host, cluster.events.store_events(i, lowest),
                      cluster.world.host(brokers[i].host).files_damaged(),
                      group_of(cluster.drill, i), cluster.deployment->erasures_ns(i)});
  }
  const std::vector<WriterSpec>& writers = cluster.drill.writers;
  for (std::size_t i = 0; i < writers.size(); ++i) {
    traces.push_back({writers[i].name, writers[i].host,
                      cluster.events.store_events(brokers.size() + i, lowest),
                      cluster.world.host(writers[i].host).files_damaged()});
  }
  return traces;
}

}  // namespace

reports::RunResult assemble_result(const Cluster& cluster, const faults::Plan& plan,
                                   const PhaseTimes& times, ReadBack& read_back,
                                   const std::string& preparation_note) {
  const reports::History& history = cluster.recorder.history();
  reports::RunResult run;
  cluster.world.report(run);
  run.virtual_ns = cluster.world.timeline().now_ns();
  const reports::UnstorableSends unstorable = reports::find_unstorable_sends(
      history, cluster.events.way_back().lives, run.stopped_file_systems);
  run.faults = fault_facts(cluster, plan);
  const std::int64_t calm_until_ns = calm_until(run.faults, times.settle_ns);
  std::optional<reports::History> timed = unstorable.history;
  if (cluster.drill.measures_programs()) {
    timed = reports::with_silences(
        timed.value_or(history),
        {times.warm_ns, calm_until_ns, times.load_ended_early ? -1 : times.settle_ns});
  }
  const reports::History& served = timed ? *timed : history;
  for (const std::size_t broker : unstorable.brokers) read_back.discard_cached_store(broker);
  const bool read = read_back.complete();
  const std::vector<bool> groups_read = read_back.groups_read();
  const reports::ReplicaDifferences differences = read_back.compare_replicas();
  reports::FinalStore store = read_back.take_store();
  store.read = read;
  run.note = store.note.empty() ? read_back.note() : store.note;
  if (run.note.empty()) run.note = differences.first;
  for (const std::string& cause : {preparation_note, why_no_ack(cluster)}) {
    if (!cause.empty()) run.note = run.note.empty() ? cause : cause + "; " + run.note;
  }
  run.plan = text_of(plan);
  run.statuses = cluster.recorder.statuses();
  run.health = health_of(cluster, times.settle_ns);
  run.health.waits_for_slave =
      sends(cluster, run, -1) == reports::Sends::wait_for_slave ||
      sends(cluster, run, times.settle_ns) == reports::Sends::wait_for_slave;
  run.health.phases = {times.inject_ns, times.hold_ns, times.heal_ns, times.settle_ns};
  run.scope = {parts_lacking(cluster.drill, cluster.cell), differences.compared,
               differences.empty_slaves};
  for (std::size_t broker = 0; broker < cluster.cell.brokers.size(); ++broker)
    run.scope.recoveries += cluster.events.earliest_scan(broker) ? 1 : 0;
  run.needless_scan_bytes = needless_scan_bytes(cluster, calm_until_ns);
  run.baseline = reports::measure_baseline(history, times.warm_ns, times.inject_ns);
  cluster.deployment->record(times, run);
  take_outages(cluster, served, times, run);
  const std::int64_t fault_ns = run.fault() == nullptr ? -1 : run.fault()->began_ns;
  run.replicas = replica_facts(cluster, read_back, fault_ns);
  run.sends = reports::measure_sends(history, times.inject_ns, times.settle_ns);

  run.brokers = cluster.broker_counts(times.settle_ns);
  reports::count_by_broker(history, times.inject_ns, times.settle_ns, run.brokers);
  take_recoveries(served, times, run);
  for (const reports::ConsumerRecord& consumer : history.consumers) {
    run.consumers.push_back({consumer.name});
    if (consumer.first_ns < 0) continue;
    run.consumers.back().first_ns = consumer.first_ns - consumer.started_ns;
    const Duration reading = Duration::ns(consumer.backlog_ns - consumer.started_ns);
    if (reading > Duration())
      run.consumers.back().backlog_per_s = Duration::s(consumer.backlog) / reading;
  }

  run.properties = cluster.events.properties();
  run.takeovers = cluster.takeovers;
  take_deferred(cluster, times, store, run);
  run.health.duplicates_ns = time_of_duplicates(history, store);
  run.loss = reports::check_loss(history, store, run.replicas);
  std::vector<std::uint64_t> lost;
  for (const reports::LostMessage& message : run.loss.lost) lost.push_back(message.key);
  run.recovery = recovery_of(cluster, run);
  run.health.consumer_wait = consumer_wait(cluster, times, run);
  reports::DeliveryChecker::MayBeLost may_be_lost;
  const std::optional<reports::LossWindows> windows = loss_windows(cluster, store, run);
  if (windows) {
    windows->excuse(run.loss);
    may_be_lost = [&windows](const auto& send, const auto& delivery) {
      return windows->cover(send, delivery);
    };
  }
  run.groups = reports::measure_groups(cluster.drill.groups, history, run, times.settle_ns);
  take_fault_reach(cluster, plan, run);
  if (unstorable.history) take_group_outages(cluster, served, times, run);
  if (!read && !run.groups.empty()) count_loss_of_read_groups(history, store, groups_read, run);
  cluster.deployment->check(run);
  reports::DeliveryChecker::Skips skips;
  if (store.read) {
    run.order = reports::check_order(history, store);
    run.loss.replicas_unequal = differences.records;
    run.deliveries = cluster.recorder.deliveries().report(
        history, store, {calm_until_ns, times.judge_ns, no_deletion_until_ns(run.health)},
        may_be_lost, &skips);
    run.deliveries.effects = cluster.recorder.ledger().report();
    if (cluster.events.provenance() == Provenance::full && !run.loss.lost.empty()) {
      reports::trace_copies(history, store_traces(cluster, run.loss.lost), run.faults, fault_ns,
                            run.loss);
    }
  }
  reports::AccountFacts facts{history, store, cluster.recorder.deliveries(), skips, lost};
  for (const ConsumerSpec& consumer : cluster.drill.consumers)
    facts.groups.push_back({consumer.topic, consumer.rebalances ? consumer.group : consumer.name});
  facts.held_ns = holding_times_ns(cluster, times, run);
  facts.ended_ns = times.judge_ns;
  if (cluster.drill.measures_programs())
    facts.selects = [&history](const reports::SendRecord& send) {
      return !history.producers[send.producer].one_way;
    };
  std::vector<std::uint64_t> awaited;
  run.accounts = reports::account_for_messages(facts, &awaited);
  take_awaited(cluster, times, store, awaited, run);
  run.steps = cluster.upgrades.steps(plan);
  reports::account_for_steps(facts, run);
  return run;
}

}  // namespace drydock::scenarios
