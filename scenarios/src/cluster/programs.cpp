#include "scenarios/src/cluster/programs.hpp"

#include <algorithm>

#include "engine/types/random_stream.hpp"
#include "scenarios/src/cluster/client_steps.hpp"
#include "scenarios/src/cluster/proxies.hpp"
#include "scenarios/src/drill/device_path.hpp"
#include "scenarios/src/drill/other_releases.hpp"
#include "scenarios/src/workload/client_program.hpp"
#include "scenarios/src/workload/consumer_program.hpp"
#include "scenarios/src/workload/node_key.hpp"
#include "scenarios/src/workload/owner_program.hpp"
#include "scenarios/src/workload/producer_program.hpp"
#include "scenarios/src/workload/reader_program.hpp"
#include "scenarios/src/workload/standby_program.hpp"
#include "scenarios/src/workload/writer_program.hpp"

namespace drydock::scenarios {
namespace {

// Returns a tap that records a process's events as those of the given store.
std::function<Observer&(Observer&)> tap_into(EventLog& events, std::size_t store) {
  return [&events, store](Observer& next) -> Observer& { return events.tap(next, store); };
}

// Adds a node whose incarnations all run the same program.
void add_node(Cluster& cluster, NodeKind kind, const std::string& name, const std::string& role,
              const std::string& host, ProgramSpec spec) {
  Node& node = cluster.nodes.add(kind, name, role, cluster.world.host(host));
  node.program = [spec = std::move(spec)] { return spec; };
}

// RocketMQ closes its client ports, stops most services, and sleeps for 3 s before it ends
// replication (DefaultMessageStore.shutdown). After closing the store it waits up to 3 s for the
// event thread of its own client (NettyRemotingClient.shutdown). The profile gives the sum of all
// this.
void draw_times(const Cluster& cluster, const BrokerSpec& spec, Node& broker) {
  constexpr Duration kStoreSleep = Duration::s(3);
  constexpr Duration kClientWait = Duration::s(3);
  const TimingProfile& timing = cluster.drill.timing;
  broker.start_time = draw_time(timing.broker_start, cluster.seed, "start/" + spec.name) +
                      pre_touch_time(timing, spec.jvm.pre_touch ? spec.jvm.heap_bytes : 0);
  const Duration stop = draw_time(timing.broker_stop, cluster.seed, "stop/" + spec.name);
  // In 4.9 the store sleeps for 1 s, and no service waits before it.
  broker.exit_time = broker.configuration->store.behaviour.has(ReleaseRule::short_shutdown)
                         ? std::max(stop - Duration::s(1), Duration())
                         : std::clamp(stop - kStoreSleep, Duration(), kClientWait);
  broker.configuration->replication_at_stop = stop - broker.exit_time;
}

bool loses_first_registration(const Cluster& cluster, const Node& broker) {
  if (broker.incarnations == 0 ||
      has_rule(release_after(cluster.drill, cluster.upgrades.of(broker)),
               ReleaseRule::first_registration_arrives)) {
    return false;
  }
  RandomStream random(cluster.seed, "timing/registration/" + broker.name);
  return random.between(1, 100) <= cluster.drill.timing.first_registration_lost_percent;
}

void add_broker(Cluster& cluster, const BrokerSpec& spec, BrokerConfiguration configuration) {
  HostHandle& host = cluster.world.host(spec.host);
  Node& broker = cluster.nodes.add(NodeKind::broker, spec.name, spec.role, host);
  broker.group = spec.group;
  broker.program = [&cluster, &broker] { return broker_program(cluster, broker); };
  cluster.events.has_address(broker.index, host.address());
  // A user's file names the user's hosts. The drill's hosts have addresses of their own.
  configuration.broker_ip1 = 0;
  configuration.broker_ip2 = 0;
  configuration.name_servers = cluster.name_servers;
  if (has_several_groups(cluster.drill)) {
    configuration.broker_name = cluster.drill.groups.at(static_cast<std::size_t>(spec.group));
  }
  if (const auto& interval = cluster.drill.object_store.upload_interval) {
    configuration.tiered.upload_interval = *interval;
  }
  host.describe_to(configuration.store);
  broker.configuration = std::move(configuration);
  broker.draw_times = [&cluster, &spec, &broker] { draw_times(cluster, spec, broker); };
  broker.draw_times();
}

// `broker` is a name, or empty if the client asks the name servers.
Destination destination_of(const Cluster& cluster, const std::string& broker) {
  const NameServerFailover failover =
      cluster.drill.timing.legacy ? NameServerFailover::legacy : NameServerFailover::next_request;
  Destination to{.broker = std::nullopt,
                 .name_servers = {cluster.name_servers, failover},
                 .proxies = proxy_addresses(cluster)};
  for (const Node* const node : cluster.nodes.brokers()) {
    if (node->name != broker) continue;
    // The client keeps the first address, even if the broker moves to another host.
    HostHandle& first = cluster.world.host(cluster.drill.brokers[node->index].host);
    to.broker = Endpoint{first.address(), node->configuration->listen_port};
  }
  return to;
}

template <class Spec>
std::shared_ptr<const ClientProgram> described(Cluster& cluster, const Spec& spec) {
  return std::make_shared<const ClientProgram>(
      ClientProgram{spec, destination_of(cluster, spec.broker), &cluster.recorder});
}

void add_consumer(Cluster& cluster, const ConsumerSpec& spec,
                  const std::shared_ptr<OrderTable>& orders) {
  const Program program = [&cluster, &spec, from = destination_of(cluster, spec.broker),
                           orders](Context& context) {
    return run_consumer(context, spec, from, cluster.recorder, *orders,
                        cluster.cell.brokers.front().store.bugs);
  };
  add_node(cluster, NodeKind::consumer, spec.name, "consumer", spec.host,
           {.program = program, .client = described(cluster, spec)});
}

void add_writer(Cluster& cluster, const WriterSpec& spec) {
  // Its file is a log like a broker's.
  const std::size_t store =
      cluster.nodes.brokers().size() + cluster.nodes.of(NodeKind::writer).size();
  const Program program = [&cluster, &spec](Context& context) {
    return run_writer(context, spec, cluster.recorder);
  };
  add_node(cluster, NodeKind::writer, spec.name, "writer", spec.host,
           {.program = program,
            .tap = tap_into(cluster.events, store),
            .jvm = spec.jvm ? &*spec.jvm : nullptr,
            .measure_waits = true});
}

void add_reader(Cluster& cluster, const ReaderSpec& spec) {
  const Program program = [&spec](Context& context) { return run_reader(context, spec); };
  add_node(cluster, NodeKind::reader, spec.name, "reader", spec.host,
           {.program = program, .measure_waits = true});
}

void add_owner(Cluster& cluster, const SharedDiskSpec& spec) {
  HostHandle& host = cluster.world.host(spec.mounted_by);
  const Program program = [&control = cluster.world.shared_storage()->control(host),
                           device = device_of(spec.name),
                           key = node_key(host.number())](Context& context) {
    return run_owner(context, device, key, control);
  };
  add_node(cluster, NodeKind::owner, spec.name + "-owner", "owner", spec.mounted_by, {program});
}

void add_standby(Cluster& cluster, const StandbySpec& spec, reports::TakeoverFacts& facts) {
  facts.standby = spec.name;
  facts.disk = spec.disk;
  HostHandle& host = cluster.world.host(spec.host);
  StandbyPlace place{.device = device_of(spec.disk),
                     .key = node_key(host.number()),
                     .control = cluster.world.shared_storage()->control(host),
                     .files = {},
                     .now = [&cluster] { return cluster.world.timeline().now_ns(); }};
  for (const WriterSpec& writer : cluster.drill.writers) {
    if (shared_disk_of(cluster.drill, writer.host) != shared_disk_of(cluster.drill, spec.host))
      continue;
    place.files.push_back({.path = writer.file, .record_bytes = writer.record_bytes});
  }
  const Program program = [&spec, place, &facts](Context& context) {
    return run_standby(context, spec, place, facts);
  };
  add_node(cluster, NodeKind::standby, spec.name, "standby", spec.host,
           {.program = program, .measure_waits = true});
}

}  // namespace

ProgramSpec broker_program(Cluster& cluster, Node& broker) {
  broker.configuration->loses_first_registration = loses_first_registration(cluster, broker);
  // The first incarnation of the first master stands for a process that has been up for days.
  if (broker.configuration->ha.is_elected() && (broker.incarnations > 0 || !broker.is_master())) {
    broker.configuration->first_send =
        draw_time(cluster.drill.timing.first_send, cluster.seed, "first-send/" + broker.name);
  }
  // Without slaves, a takeover need not wait to look for them.
  if (!broker.volume.empty() && slaves_of(cluster.drill, broker.group) == 0) {
    broker.configuration->store.behaviour.set(BehaviourSwitch::offsets_master_ignores_slaves,
                                              BehaviourValue::faithful);
  }
  // On a shared disk, every start is a promotion.
  broker.configuration->master_epoch = Epoch(static_cast<std::uint32_t>(
      broker.volume.empty() ? broker.master_since : broker.incarnations));
  const auto stats = std::make_shared<StoreStats>();
  const std::optional<ProxiesSpec>& proxies = cluster.drill.proxies;
  return {
      .program = BrokerProgram{&*broker.configuration, stats, &broker.reconfigured,
                               possible_broker_addresses(cluster)},
      .tap = [&cluster, &broker, stats](Observer& next) -> Observer& {
        broker.stats.push_back(stats);
        return cluster.events.tap(next, broker.index, broker.is_master(), broker.host.name(),
                                  broker.volume.empty() ? "" : device_of(broker.volume));
      },
      .jvm = &cluster.drill.brokers[broker.index].jvm,
      .measure_waits = true,
      .proxy = proxies && proxies->local ? std::optional(proxy_program(cluster)) : std::nullopt};
}

ProgramSpec movable_program(Cluster& cluster, Node& node) {
  if (!node.moves) return broker_program(cluster, node);
  CommandNode& command = cluster.commands.of(node);
  if (command.is_current())
    cluster.world.route(kFirstStableAddress + static_cast<std::uint32_t>(node.index), &node.host);
  ProgramSpec spec = command.next_incarnation();
  spec.tap = [&cluster, &node](Observer& next) -> Observer& {
    return cluster.events.tap(next, node.index, true, node.host.name());
  };
  return spec;
}

Node& add_spare(Cluster& cluster, const Node& first, HostHandle& host) {
  Node& spare = cluster.nodes.add_spare(first, host);
  if (spare.moves) {
    cluster.commands.add_spare(spare);
  } else {
    host.describe_to(spare.conf().store);
  }
  return spare;
}

ProgramSpec producer_program(Cluster& cluster, const ProducerSpec& spec,
                             std::int64_t rate_per_second) {
  ProducerSpec paced = spec;
  paced.rate_per_second = rate_per_second;
  const Program program = [&cluster, paced,
                           to = destination_of(cluster, spec.broker)](Context& context) {
    return run_producer(context, paced, to, cluster.recorder);
  };
  return {.program = program,
          .tap = tap_into(cluster.events, EventLog::kNoBroker),
          .client = described(cluster, paced)};
}

void add_servers(Cluster& cluster) {
  for (const NameServerSpec& spec : cluster.drill.name_servers) {
    NameServerConfiguration configuration;
    if (behaviour_in(cluster.drill).has(ReleaseRule::name_server_scans_slowly))
      configuration.scan_not_active_broker_interval = Duration::s(10);
    configuration.routes.ignores_cluster =
        behaviour_in(cluster.drill).has(ReleaseRule::name_server_ignores_cluster);
    configuration.routes.remembers_epochs =
        behaviour_in(cluster.drill).hardened(BehaviourSwitch::route_last_master_wins);
    cluster.name_servers.push_back(
        {cluster.world.host(spec.host).address(), configuration.listen_port});
    add_node(cluster, NodeKind::name_server, spec.name, "nameserver", spec.host,
             {.program = configuration, .tap = tap_into(cluster.events, EventLog::kNoBroker)});
    cluster.nodes.of(NodeKind::name_server)
        .back()
        ->draw_start_from(cluster.drill.timing.name_server_start, cluster.seed);
  }
  for (std::size_t i = 0; i < cluster.drill.brokers.size(); ++i) {
    add_broker(cluster, cluster.drill.brokers[i], cluster.cell.brokers[i]);
  }
  add_proxies(cluster);
}

void add_load(Cluster& cluster) {
  const Drill& drill = cluster.drill;
  for (const ProducerSpec& spec : drill.producers) {
    add_node(cluster, NodeKind::producer, spec.name, "producer", spec.host,
             producer_program(cluster, spec, spec.rate_per_second));
  }
  std::map<std::string, std::shared_ptr<OrderTable>> orders;  // By consumer group.
  for (const ConsumerSpec& spec : drill.consumers) {
    if (!orders.contains(spec.group)) orders[spec.group] = std::make_shared<OrderTable>();
    add_consumer(cluster, spec, orders[spec.group]);
  }
  hold_late_producers(cluster);
  for (const WriterSpec& spec : drill.writers) add_writer(cluster, spec);
  for (const ReaderSpec& spec : drill.readers) add_reader(cluster, spec);
  // Otherwise the HA mode mounts the shared disks.
  if (drill.movable().empty()) {
    for (const SharedDiskSpec& spec : drill.shared_disks) add_owner(cluster, spec);
  }
  cluster.takeovers.resize(drill.standbys.size());
  for (std::size_t i = 0; i < drill.standbys.size(); ++i) {
    add_standby(cluster, drill.standbys[i], cluster.takeovers[i]);
  }
}

}  // namespace drydock::scenarios
