#include "scenarios/src/world_sim/monitor_sampler.hpp"

#include <algorithm>
#include <numeric>
#include <set>

#include "engine/broker/common/worker_pool.hpp"
#include "engine/broker/tables/topics.hpp"
#include "engine/store/message_store.hpp"
#include "reports/delivery/owed.hpp"
#include "reports/record/durations.hpp"
#include "reports/record/numbers.hpp"

namespace drydock::scenarios {
namespace {

using reports::kMonitorSampleNs;
using reports::Monitor;

constexpr std::int64_t kMonitorPollNs = 10'000'000;

// The checkpoint's thread has the same name, but the store makes that one first.
std::int64_t deletion_blocked_ns(const sim::SimProcess& process) {
  const auto& workers = process.workers().all();
  for (auto each = workers.rbegin(); each != workers.rend(); ++each) {
    const Worker& worker = **each;
    if (worker.name() != std::string_view("StoreScheduledThread")) continue;
    if (worker.wait_place() == WaitPlace::none || worker.wait_place() == WaitPlace::safepoint)
      break;
    return (process.host().clock().now() - worker.waiting_since()).count_ns();
  }
  return 0;
}

}  // namespace

std::int64_t replication_lag(const Cluster& cluster, const Node& slave) {
  if (!slave.is_slave() || slave.host.destroyed()) return -1;
  const Node* master = nullptr;
  for (const Node* const broker : cluster.nodes.brokers()) {
    if (broker->group != slave.group || !broker->is_master() || !cluster.serving(*broker)) continue;
    if (master == nullptr || broker->master_since > master->master_since) master = broker;
  }
  if (master == nullptr) return -1;
  return std::max<std::int64_t>(
      0, cluster.events.end_of_log(master->index) - cluster.events.end_of_log(slave.index));
}

void MonitorSampler::Samples::put(Monitor monitor, std::size_t second, std::int64_t value) {
  std::vector<std::int64_t>& series = values[static_cast<std::size_t>(monitor)];
  if (series.size() <= second) series.resize(second + 1, -1);
  series[second] = std::max(series[second], value);
}

MonitorSampler::MonitorSampler(SimRun& run)
    : world_(run.world()),
      kernel_(run.kernel()),
      cluster_(run.cluster()),
      brokers_(cluster_.drill.brokers.size()) {
  if (brokers_.empty() || cluster_.cell.faults.empty())
    next_poll_ns_ = std::numeric_limits<std::int64_t>::max();
}

std::size_t MonitorSampler::second_of(std::int64_t time_ns) const {
  return static_cast<std::size_t>((time_ns - start_ns_) / kMonitorSampleNs);
}

void MonitorSampler::poll() {
  const reports::PackedTable<reports::SendRecord>& sends = cluster_.recorder.history().sends;
  if (sends.empty()) return;
  if (start_ns_ < 0) {
    start_ns_ = counted_ns_ = sends.front().invoked_ns;
    for (const Node* const broker : cluster_.nodes.brokers())
      brokers_[broker->index].counters = counters_of(*broker);
  }
  const std::int64_t now_ns = kernel_.now();
  next_poll_ns_ = now_ns + kMonitorPollNs - (now_ns - start_ns_) % kMonitorPollNs;
  const std::size_t second = second_of(now_ns);
  if (second > second_) {
    for (const Node* const broker : cluster_.nodes.brokers()) end_second(*broker, second);
    end_second_of_cluster(second);
    second_ = second;
    counted_ns_ = now_ns;
  }
  for (const Node* const broker : cluster_.nodes.brokers()) {
    poll_broker(*broker, second);
    poll_replication(*broker, second);
  }
}

void MonitorSampler::poll_broker(const Node& broker, std::size_t second) {
  const auto [store, sends] = world_.gauges_of(broker.process);
  if (store == nullptr) return;
  Samples& samples = brokers_[broker.index].samples;
  const CommitLog& log = store->commit_log();
  samples.put(Monitor::send_queue, second, static_cast<std::int64_t>(sends->queued()));
  samples.put(Monitor::dispatch_behind, second, store->dispatch_behind());
  samples.put(Monitor::lock_time, second, log.lock_held_for().count_ns());
  samples.put(Monitor::flush_time, second, log.flushing_for().count_ns());
}

void MonitorSampler::poll_replication(const Node& broker, std::size_t second) {
  WatchedBroker& watched = brokers_[broker.index];
  const std::int64_t bytes = replication_lag(cluster_, broker);
  if (bytes <= 0) watched.lacking.clear();
  if (bytes < 0) return;
  const std::int64_t end = cluster_.events.end_of_log(broker.index);
  watched.lacking.emplace_back(kernel_.now(), end + bytes);
  while (watched.lacking.size() > 1 && watched.lacking.front().second <= end)
    watched.lacking.pop_front();
  watched.samples.put(Monitor::replication_bytes, second, bytes);
  watched.samples.put(Monitor::replication_delay, second,
                      kernel_.now() - watched.lacking.front().first);
}

MonitorSampler::Counters MonitorSampler::counters_of(const Node& broker) {
  Counters counters;
  for (const auto& stats : broker.stats) {
    counters.puts += stats->totals().put_times;
    counters.gets += stats->totals().get_transferred;
  }
  const MessageStore* const store = world_.gauges_of(broker.process).store;
  if (store == nullptr) return counters;
  std::set<std::string> topics;
  for (const ConsumerSpec& consumer : cluster_.drill.consumers)
    topics.insert(std::string(kDeadLetterTopicPrefix) + consumer.group);
  if (!topics.empty()) counters.dead_letters = 0;
  for (const std::string& topic : topics)
    counters.dead_letters += store->range(topic, 0).max.value();
  SimMachine& machine = machine_of(broker.host);
  sim::SimDisk& disk =
      broker.volume.empty() ? *machine.disk : world_.hardware().storage().disk(broker.volume);
  counters.disk = &disk.queue_of(machine.host->id());
  counters.io = counters.disk->io();
  return counters;
}

// Without events, several seconds can end at once. They share the mean of each rate.
void MonitorSampler::end_second(const Node& broker, std::size_t next) {
  WatchedBroker& watched = brokers_[broker.index];
  const Counters now = counters_of(broker);
  const Counters before = std::exchange(watched.counters, now);
  const std::int64_t elapsed_ns = kernel_.now() - counted_ns_;
  const auto seconds = static_cast<std::int64_t>(next - second_);
  const auto put = [&](Monitor monitor, std::int64_t value) {
    for (std::size_t i = second_; i < next; ++i) watched.samples.put(monitor, i, value);
  };
  put(Monitor::put_rate, (now.puts - before.puts) / seconds);
  if (!cluster_.drill.consumers.empty()) put(Monitor::get_rate, (now.gets - before.gets) / seconds);
  if (now.disk == nullptr || now.disk != before.disk) return;  // It has not served all the time.

  if (before.dead_letters >= 0) put(Monitor::dead_letters, now.dead_letters - before.dead_letters);
  if (!broker.stats.empty())
    put(Monitor::put_time_max, broker.stats.back()->put_time_max_ms() * 1'000'000);
  if (const sim::SimProcess* const process =
          machine_of(broker.host).host->find(broker.process->id()))
    watched.samples.put(Monitor::deletion_time, next - 1, deletion_blocked_ns(*process));
  if (const std::optional<SpaceInfo> space = broker.host.space(broker.volume))
    put(Monitor::disk_used, used_percent(*space).value_or(-1));
  const auto growth = [&](std::int64_t sim::IoCounters::* counter) {
    return now.io.*counter - before.io.*counter;
  };
  using Io = sim::IoCounters;
  const std::int64_t commands = growth(&Io::reads) + growth(&Io::writes);
  if (commands > 0)
    put(Monitor::disk_await, (growth(&Io::read_ns) + growth(&Io::write_ns)) / commands);
  put(Monitor::disk_throughput, (growth(&Io::read_bytes) + growth(&Io::written_bytes)) / seconds);
  put(Monitor::disk_busy, growth(&Io::busy_ns) * 100 / elapsed_ns);
  put(Monitor::disk_queue, growth(&Io::queue_ns) * 100 / elapsed_ns);
}

void MonitorSampler::end_second_of_cluster(std::size_t next) {
  for (const Node* const broker : cluster_.nodes.brokers()) {
    const std::vector<Node*> masters = cluster_.writable(broker->group);
    if (masters.empty()) continue;
    const Node* const before = std::exchange(masters_[broker->group], masters.front());
    if (before != nullptr && before != masters.front()) ++switches_;
  }
  whole_.put(Monitor::master_switches, next - 1, switches_);
  std::int64_t timeouts = 0;
  for (const reports::FailedSends& sends : cluster_.recorder.failures().all())
    timeouts += sends.status == name_of(SendDetail::flush_slave_timeout) ? sends.count : 0;
  whole_.put(Monitor::replication_timeouts, next - 1,
             timeouts - std::exchange(slave_timeouts_, timeouts));
}

// A send counts in the second in which it ended.
void MonitorSampler::add_sends(std::size_t seconds) {
  struct Ended {
    reports::Durations times;
    std::int64_t total_ns = 0;
    std::int64_t failed = 0;
    std::int64_t refused = 0;
  };
  std::vector<Ended> all(seconds);
  for (const reports::SendRecord& send : cluster_.recorder.history().sends) {
    if (send.completed_ns < 0 || second_of(send.completed_ns) >= seconds) continue;
    Ended& ended = all[second_of(send.completed_ns)];
    ended.times.add(send.completed_ns - send.invoked_ns);
    ended.total_ns += send.completed_ns - send.invoked_ns;
    ended.failed += send.outcome == reports::SendOutcome::acked ? 0 : 1;
    ended.refused += std::ranges::count_if(send.attempts, &reports::AttemptRecord::busy);
  }
  for (std::size_t i = 0; i < seconds; ++i) {
    auto& [times, total_ns, failed, refused] = all[i];
    whole_.put(Monitor::refusals, i, refused);
    const std::int64_t count = times.count();
    if (count == 0) continue;
    whole_.put(Monitor::failed_share, i, (failed * 100 + count - 1) / count);
    whole_.put(Monitor::send_mean, i, total_ns / count);
    whole_.put(Monitor::send_p99, i, times.quantile(99));
  }
}

void MonitorSampler::add_backlog(std::size_t seconds, const reports::LossReport& loss) {
  const reports::History& history = cluster_.recorder.history();
  if (history.consumers.empty()) return;
  std::vector<std::int64_t> changes(seconds + 1);  // The last one takes all later times.
  const auto deliveries_of = [this](std::uint64_t key) {
    return cluster_.recorder.deliveries().deliveries_of(key);
  };
  reports::for_each_owed_delivery(
      history, loss, deliveries_of, [&](const reports::OwedDelivery& owed) {
        if (owed.lost) return;
        const std::size_t acked = std::min(second_of(owed.send.completed_ns), seconds);
        ++changes[acked];
        --changes[std::clamp(owed.first_ns ? second_of(*owed.first_ns) : seconds, acked, seconds)];
      });
  std::int64_t backlog = 0;
  for (std::size_t i = 0; i < seconds; ++i) whole_.put(Monitor::backlog, i, backlog += changes[i]);
}

std::optional<reports::Monitoring> MonitorSampler::finish(const reports::RunResult& result) {
  std::optional<std::int64_t> fault_ns;
  for (const reports::FaultFact& fault : result.faults) {
    if (fault.breaks && fault.began_ns >= 0)
      fault_ns = std::min(fault.began_ns, fault_ns.value_or(fault.began_ns));
  }
  if (start_ns_ < 0 || !fault_ns || *fault_ns < start_ns_ + kMonitorSampleNs) return std::nullopt;
  const std::size_t before_fault = second_of(*fault_ns);
  reports::Monitoring monitoring{
      static_cast<std::int64_t>(reports::baseline_seconds(before_fault))};
  const reports::PackedTable<reports::SendRecord>& sends = cluster_.recorder.history().sends;
  for (const reports::SendTimes& send : cluster_.recorder.history().times_since(*fault_ns)) {
    if (send.outcome == reports::SendOutcome::acked || send.completed_ns < *fault_ns) continue;
    monitoring.first_failure_ns =
        std::min(send.completed_ns, monitoring.first_failure_ns.value_or(send.completed_ns));
  }
  // The end of the load would move every rate, so the samples end with the last send.
  const std::size_t seconds = second_of(sends.back().invoked_ns);
  add_sends(seconds);
  add_backlog(seconds, result.loss);

  const auto examine = [&](Samples& samples, const std::string& broker) {
    for (std::size_t i = 0; i < reports::kMonitors; ++i) {
      const reports::MonitorInfo& monitor = reports::monitors()[i];
      samples.values[i].resize(seconds, -1);
      auto reading = reports::find_move(monitor, samples.values[i], before_fault, start_ns_);
      if (!reading) continue;
      reading->broker = broker;
      auto& known = monitoring.readings.emplace(monitor.name, *reading).first->second;
      if (reading->moved_ns && (!known.moved_ns || reading->moved_ns < known.moved_ns))
        known = *reading;
    }
  };
  examine(whole_, "");
  for (const Node* const broker : cluster_.nodes.brokers())
    examine(brokers_[broker->index].samples, broker->name);
  return monitoring;
}

}  // namespace drydock::scenarios
