#include "scenarios/src/cluster/cluster.hpp"

#include <algorithm>

#include "scenarios/src/cluster/programs.hpp"

namespace drydock::scenarios {
namespace {

// RocketMQ begins such lines with it.
constexpr std::string_view kTroubleMark = "[NOTIFYME]";
constexpr std::size_t kBrokerLinesMax = 1'000;

void add(const StoreStats& life, reports::BrokerCounts& counts) {
  counts.put_message_times_total += life.totals().put_times;
  counts.put_message_size_total += life.put_size_total();
  counts.put_message_failed_times += life.put_failed_times();
  for (std::size_t i = 0; i < PutTimes::kBuckets; ++i) {
    counts.put_message_distribute_time[i] += life.all_put_times().count(i);
  }
  counts.get_found_times += life.totals().get_found_times;
  counts.get_miss_times += life.totals().get_miss_times;
  counts.get_transferred += life.totals().get_transferred;
  const auto raise = [](std::int64_t& max, std::int64_t value) { max = std::max(max, value); };
  raise(counts.put_message_entire_time_max_ms, life.put_time_max_ms());
  raise(counts.get_message_entire_time_max_ms, life.get_time_max_ms());
  raise(counts.page_cache_lock_time_max_ms, life.lock_time_max().count_ms());
  raise(counts.dispatch_behind_bytes_max, life.dispatch_behind_max());
}

}  // namespace

Cluster::Cluster(World& its_world, const Experiment& its_experiment, const Cell& its_cell,
                 std::uint64_t its_seed, Provenance provenance, const Deploy& deploy)
    : world(its_world),
      experiment(its_experiment),
      cell(its_cell),
      drill(drill_of(experiment, cell)),
      seed(its_seed),
      faults(world.attach(selectors, *this)),
      recorder([&timeline = world.timeline()] { return timeline.now_ns(); }),
      events(world.timeline(), provenance, [this] { return faults.latest_began_ns(); }, vitals) {
  add_servers(*this);
  deployment = deploy(*this);
  std::vector<reports::BrokerRecord> known;
  for (const Node* const broker : nodes.brokers()) known.push_back({broker->name, broker->group});
  recorder.know_brokers(std::move(known), [this](Endpoint endpoint) {
    for (const Node* const broker : nodes.brokers()) {
      if (deployment->listens_at(*broker, endpoint) ||
          std::ranges::count(broker->former_addresses, endpoint.address) > 0)
        return static_cast<std::int32_t>(broker->index);
    }
    return -1;
  });
  add_load(*this);
}

void Cluster::shut_down() {
  if (std::exchange(shut_down_, true)) return;
  faults.disarm();
  world.shut_down();
}

void Cluster::start() {
  supervisor.start_servers();
  deployment->start();
}

void Cluster::change_seed(std::uint64_t its_seed) {
  seed = its_seed;
  world.change_seed(seed);
  nodes.draw_times_again();
}

bool Cluster::serving(const Node& broker) const {
  if (broker.process == nullptr || !broker.process->running()) return false;
  if (broker.process->terminating() && !drill.timing.legacy) return false;
  return !broker.start_when_ended && events.serving_since(broker.process->id());
}

bool Cluster::serves_clients(const Node& broker) const {
  return serving(broker) && (name_servers.empty() || events.registered(broker.process->id()));
}

bool Cluster::brokers_serving() const {
  return deployment->settled() && std::ranges::all_of(nodes.brokers(), [this](const Node* broker) {
           return broker->host.destroyed() || serves_clients(*broker);
         });
}

bool Cluster::cannot_start(const Node& broker) const {
  return broker.supervised && !broker.has_crashed && !broker.alive() &&
         vitals.why_down(broker).has_value();
}

bool Cluster::startable_brokers_serving() const {
  return deployment->settled() && std::ranges::all_of(nodes.brokers(), [this](const Node* broker) {
           return broker->host.destroyed() || serves_clients(*broker) || cannot_start(*broker);
         });
}

bool Cluster::slaves_caught_up() const {
  if (drill.groups.empty() || !brokers_serving()) return false;
  for (std::int32_t group = 0; group < std::ssize(drill.groups); ++group) {
    const std::vector<Node*> masters = writable(group);
    if (masters.empty()) return false;
    for (const Node* const broker : nodes.brokers()) {
      if (broker->group != group || !broker->is_slave() || broker->host.destroyed()) continue;
      if (events.end_of_log(broker->index) != events.end_of_log(masters.front()->index))
        return false;
    }
  }
  return true;
}

std::vector<Node*> Cluster::writable(std::int32_t group) const {
  std::vector<Node*> masters;
  for (Node* const broker : nodes.brokers()) {
    if (broker->group == group && broker->is_master() && serving(*broker))
      masters.push_back(broker);
  }
  std::ranges::stable_sort(masters, std::greater<>(), &Node::master_since);
  return masters;
}

std::vector<Node*> Cluster::serving_slaves() const {
  std::vector<Node*> slaves;
  for (Node* const broker : nodes.brokers()) {
    if (broker->is_slave() && serving(*broker)) slaves.push_back(broker);
  }
  return slaves;
}

bool Cluster::shared_disks_mounted() const {
  return std::ranges::all_of(nodes.of(NodeKind::owner), [](const Node* owner) {
    return owner->process != nullptr && !owner->alive();
  });
}

bool Cluster::producers_running() const {
  return std::ranges::any_of(nodes.of(NodeKind::producer), &Node::alive) ||
         std::ranges::any_of(nodes.of(NodeKind::writer), &Node::alive) || actions.burst_running();
}

reports::ClusterLook Cluster::look() const {
  reports::ClusterLook look;
  for (const Node* const broker : nodes.brokers()) {
    look.brokers.push_back(
        {.name = broker->name,
         .master = broker->is_master(),
         .runs = broker->alive(),
         .serves = serving(*broker),
         .lives = broker->incarnations,
         .end_of_log = events.end_of_log(broker->index),
         .disk_commands = world.disk_commands(broker->host, broker->volume),
         .destroyed = broker->host.destroyed() &&
                      (broker->supervised || slaves_of(drill, broker->group) > 0)});
  }
  look.slave_connections = world.timeline().occurrences(EventName::ha_slave_connected);
  look.last_error = last_error;
  return look;
}

std::vector<reports::BrokerCounts> Cluster::broker_counts(std::int64_t load_end_ns) const {
  std::vector<reports::BrokerCounts> all;
  for (const Node* const broker : nodes.brokers()) {
    reports::BrokerCounts& counts = all.emplace_back();
    counts.broker = broker->name;
    if (!name_servers.empty()) {
      counts.registration_gap_max_ns = events.registration_gap_ns(broker->index, load_end_ns);
    }
    for (const auto& life : broker->stats) add(*life, counts);
  }
  return all;
}

void Cluster::process_ended(const ProcessHandle& process) {
  for (const Node* const broker : nodes.brokers()) {
    if (broker->process != &process) continue;
    events.exited(broker->index);
    vitals.broker_ended(*broker);
  }
  for (const NodeKind kind : {NodeKind::producer, NodeKind::writer}) {
    for (const Node* const sender : nodes.of(kind)) {
      if (sender->process == &process) recorder.sender_ended(sender->name);
    }
  }
  upgrades.process_ended(process);
  commands.process_ended(process);
  deployment->process_ended(process);
  supervisor.process_ended(process);
}

void Cluster::logged(const std::string& incarnation, LogLevel level, const std::string& line) {
  if (level == LogLevel::error) {
    last_error = incarnation + ": " + line;
    vitals.error_logged(incarnation, line);
  }
  if (!line.starts_with(kTroubleMark) || broker_lines.size() >= kBrokerLinesMax) return;
  broker_lines.push_back(
      {incarnation.substr(0, incarnation.find('#')), world.timeline().now_ns(), line});
}

void Cluster::power_restored(HostHandle& host) {
  log(host, &EventLog::power_back);
  supervisor.power_restored(host);
  actions.power_restored(host);
}

void Cluster::mounted(HostHandle& host) { log(host, &EventLog::mounted); }

void Cluster::host_destroyed(HostHandle& host) {
  for (Node* const broker : nodes.brokers()) {
    if (&broker->host == &host && broker->supervised) broker->role = "gone";
  }
}

void Cluster::log(const HostHandle& host, void (EventLog::*what)(std::size_t store)) {
  std::size_t store = 0;  // The event log numbers the writers' files after the brokers' stores.
  for (const NodeKind kind : {NodeKind::broker, NodeKind::writer}) {
    for (const Node* const node : nodes.of(kind)) {
      if (&node->host == &host) (events.*what)(store);
      ++store;
    }
  }
}

}  // namespace drydock::scenarios
