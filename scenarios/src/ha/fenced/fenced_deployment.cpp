#include "scenarios/src/ha/fenced/fenced_deployment.hpp"

#include <algorithm>

#include "engine/fencing/lease_block.hpp"
#include "engine/fencing/prober.hpp"
#include "scenarios/src/cluster/programs.hpp"
#include "scenarios/src/drill/device_path.hpp"
#include "scenarios/src/ha/fenced/fence_rules.hpp"
#include "scenarios/src/ha/fenced/fenced_spec.hpp"
#include "scenarios/src/ha/fenced/simulated_watchdog.hpp"
#include "scenarios/src/ha/fenced/takeover_forecast.hpp"
#include "scenarios/src/ha/fenced/volume_programs.hpp"
#include "scenarios/src/ha/moving_broker.hpp"
#include "scenarios/src/workload/admin_programs.hpp"

namespace drydock::scenarios {
namespace {

using Kind = FenceWitness::Kind;

Task<void> run_after(const Clock& clock, Duration delay, Task<void> program) {
  Result<void> slept = co_await sleep_for(clock, delay);
  if (!slept) co_return;
  co_await std::move(program);
}

}  // namespace

FencedDeployment::FencedDeployment(Cluster& cluster)
    : cluster_(cluster), storage_(*cluster.world.shared_storage()) {
  for (std::size_t i = 0; i < cluster.drill.movable().size(); ++i)
    add_fencing(cluster.nodes.movable(i));
}

void FencedDeployment::add_fencing(Node& home) {
  const Drill& drill = cluster_.drill;
  const BrokerSpec& spec = drill.movable()[home.index];
  Fenced& fenced = fenced_.emplace_back();
  fenced.spec = &*spec.fencing;
  fenced.disks = disks_of(spec);
  fenced.disk = &storage_.volume(spec.fencing->disk);
  home.supervised = false;
  home.volume = spec.fencing->disk;
  Node& spare = add_spare(cluster_, home, cluster_.world.host(spec.fencing->shadow_host));
  fenced.brokers = {&home, &spare};
  const Duration start = start_is_fixed(drill) ? fenced.spec->start : home.start_time;
  if (start_is_fixed(drill)) home.start_time = spare.start_time = Duration();
  home.draw_times = nullptr;  // The agents and the forecast keep this start time.
  for (const ProducerSpec& producer : drill.producers) {
    // The phase `prepare` creates the declared topics, and only on their groups.
    if (std::ranges::count(cluster_.drill.topics, producer.topic, &TopicSpec::name) > 0) continue;
    int& queues = fenced.topics[producer.topic];
    queues = std::max(queues, producer.queues);
  }

  reports::FenceHistory history;
  history.broker = spec.name;
  history.broker_index = static_cast<std::int32_t>(home.index);
  history.window_ns = fenced.spec->window().count_ns();
  history.recovery_window_ns = (fenced.spec->interval * fenced.spec->recovery_misses).count_ns();
  if (!home.moves) {
    const StoreConfiguration& store = spare.conf().store;
    history.predicted_ns = forecast_takeover(drill, spec, store, fenced.disk->costs(), start);
    history.sync_flush = store.flush_disk_type == FlushDiskType::sync_flush;
  }
  // The first failed round, the master's renewal and the shadow's probe each come half an interval
  // late.
  if (const std::optional<Duration> health = fenced.spec->health)
    history.handover_ns = (*health + fenced.spec->interval * 3 / 2).count_ns();
  fenced.witness.emplace(std::move(history), cluster_.world.timeline(), *fenced.disk,
                         std::array{&home.host, &spare.host});
  place_leases(fenced);
  for (std::size_t node = 0; node < 2; ++node) add_prober(fenced, node);
}

void FencedDeployment::place_leases(Fenced& fenced) {
  fenced.lease_disk = fenced.disk;
  switch (fenced.spec->probe_area) {
    case ProbeLayout::partition:
      fenced.lease_offset = fenced.disk->keep_tail(kProbeAreaBytes);
      break;
    case ProbeLayout::device:
      fenced.lease_disk =
          &storage_.add_side_disk(fenced.spec->disk, fenced_.size(), kProbeAreaBytes);
      break;
    case ProbeLayout::file: return;  // It has no place yet: see pin_leases.
  }
  fenced.witness->watch_leases(*fenced.lease_disk, fenced.lease_offset);
}

FencedDeployment::Agent& FencedDeployment::agent_on(HostHandle& host, Duration start_time) {
  Agent& agent = agents_[host.name()];
  if (agent.processes != nullptr) return agent;
  const auto broker_of = [this, &host](const std::string& program) {
    const std::size_t index = cluster_.nodes.named(program)->index;
    return std::pair(index, *fenced_.at(index).node_on(host));
  };
  const auto start = [this, broker_of](const ProcessSpec& spec) -> Result<ProcessId> {
    const auto [index, node] = broker_of(spec.program);
    return launch(index, node);
  };
  const auto process_of = [this,
                           broker_of](const std::string& program) -> std::optional<ProcessId> {
    const auto [index, node] = broker_of(program);
    const Node& broker = *fenced_[index].brokers[node];
    if (!broker.alive()) return std::nullopt;
    return broker.process->id();
  };
  agent.processes = &storage_.processes(host, start, start_time);
  const Program program = [&agent, &control = storage_.control(host),
                           process_of](Context& context) {
    return run_agent(context, agent.configuration, {control, *agent.processes, process_of});
  };
  Node& node = cluster_.nodes.add(NodeKind::companion, agent_name(host.name()), "agent", host);
  node.program = [program] { return ProgramSpec{program}; };
  return agent;
}

void FencedDeployment::add_prober(Fenced& fenced, std::size_t node) {
  const FencingSpec& spec = *fenced.spec;
  const Node& broker = *fenced.brokers[node];
  HostHandle& host = broker.host;
  const std::string name = prober_name(broker.name, host.name());
  fenced.agents[node] = &agent_on(host, start_is_fixed(cluster_.drill) ? spec.start : Duration());
  AgentConfiguration& agent = fenced.agents[node]->configuration;
  agent.bugs = bugs_in(cluster_.drill);

  ProberConfiguration its;
  const Drill& drill = cluster_.drill;
  const FenceKey self{static_cast<std::uint16_t>(fenced_.size()), static_cast<std::uint8_t>(node)};
  its.rules = fence_rules_of(spec, self, volume_of(drill, spec).target);
  its.rules.bugs = agent.bugs;
  for (std::size_t i = 0; i < drill.name_servers.size(); ++i) {
    if (is_health_server(drill.name_servers[i], drill.movable()[broker.index]))
      its.name_servers.push_back(cluster_.name_servers[i]);
  }
  its.place.canary_file = mount_point_of(spec) + "/canary";
  if (spec.probe_area == ProbeLayout::file)
    its.place.pinned_file = mount_point_of(spec) + kPinnedFile;
  if (!broker.moves) {
    its.broker_port = broker.conf().listen_port;
    its.asks_store =
        broker.conf().store.behaviour.hardened(BehaviourSwitch::flush_error_advances_position);
  }
  CommandNode* const command = broker.moves ? &cluster_.commands.of(broker) : nullptr;
  its.set_watchdog = [&fenced, node](Deadline expiry) {
    fenced.watchdogs[node] = expiry;
    return true;
  };
  its.agent_port = agent.port;
  its.volume = static_cast<std::uint8_t>(agent.volumes.size());
  RandomStream secrets = storage_.random(name + "/secret");
  for (std::uint64_t& half : its.secret) half = secrets.below(UINT64_MAX);

  fenced.grants[node] = its.volume;
  agent.volumes.push_back({its.secret, its.rules.self, device_of(spec.disk), mount_point_of(spec),
                           broker.name, fenced.disk->reports_acquiring_key()});
  if (const StoreDisk* const second = store_disk_of(cluster_.drill.movable()[broker.index])) {
    agent.volumes.back().second_device = device_of(second->name);
    agent.volumes.back().second_mount_point = second->mount_point();
    its.place.second_canary_file = second->mount_point() + "/canary";
  }
  const Program program = [&fenced, &host, its, command](Context& context) mutable {
    if (command != nullptr) {
      its.readiness = [command, &context, window = its.rules.window()](Deadline deadline) {
        return command->ask(context, std::min(deadline, context.clock.now() + window));
      };
    }
    its.place.offset_bytes = fenced.lease_offset;
    std::unique_ptr<BlockDevice> device = fenced.lease_disk->open(host);
    // Hosts do not start in step, and how probes lie to renewals decides when a failure is seen.
    const Duration phase =
        Duration::us(context.random.stream("phase").between(0, its.rules.interval.count_us()));
    return run_after(context.clock, phase, run_prober(context, its, std::move(device)));
  };
  const auto tap = [&fenced, node](Observer& next) -> Observer& {
    fenced.witness->note(Kind::prober_started, node);
    return fenced.witness->tap(next, node);
  };
  fenced.probers[node] = &cluster_.nodes.add(NodeKind::companion, name, "prober", host);
  fenced.probers[node]->program = [program, tap] {
    return ProgramSpec{.program = program, .tap = tap};
  };
}

void FencedDeployment::start() {
  for (Node* const program : cluster_.nodes.of(NodeKind::companion)) {
    if (program->role == "agent") cluster_.supervisor.start(*program);
  }
  for (Fenced& fenced : fenced_) {
    if (has_several_groups(cluster_.drill)) make_topics_of(fenced);
    if (fenced.spec->probe_area == ProbeLayout::file) {
      pin_leases(fenced);
    } else {
      for (Node* const prober : fenced.probers) cluster_.supervisor.start(*prober);
    }
  }
}

// A topic that its first send makes is on one broker only, and the others would get no load.
void FencedDeployment::make_topics_of(Fenced& fenced) {
  const Node& home = *fenced.brokers[0];
  fenced.making_topics = &cluster_.supervisor.run_tool(
      home.host, "admin", {[port = home.endpoint(), &fenced](Context& context) {
        return make_topics(context, port, fenced.topics, {});
      }});
}

void FencedDeployment::pin_leases(Fenced& fenced) {
  HostHandle& host = fenced.brokers[0]->host;
  const auto pinned = [&host, &fenced] {
    fenced.lease_offset = fenced.disk->offset_of(host, kPinnedFile, kProbeAreaBytes);
    fenced.witness->watch_leases(*fenced.disk, fenced.lease_offset);
  };
  fenced.pinning = &cluster_.supervisor.run_tool(
      host, "admin", {[&control = storage_.control(host), &fenced, pinned](Context& context) {
        return pin_lease_file(context, control, fenced.grant(0), pinned);
      }});
}

// A life that begins when the other node holds the disk is not the broker whose log counts.
ProcessId FencedDeployment::launch(std::size_t index, std::size_t node) {
  Fenced& fenced = fenced_[index];
  Node& broker = *fenced.brokers[node];
  const bool counts = !fenced.witness->holds(1 - node);
  if (counts) make_current(cluster_.nodes, broker);
  broker.incarnations = std::max(broker.incarnations, fenced.brokers[1 - node]->incarnations);
  broker.program = [this, &fenced, &broker, node, counts] {
    ProgramSpec spec = movable_program(cluster_, broker);
    spec.tap = [this, &fenced, &broker, node, counts,
                record = spec.tap](Observer& next) -> Observer& {
      if (!counts || &cluster_.nodes.movable(broker.index) != &broker) return next;
      return fenced.witness->tap(record(next), node);
    };
    return spec;
  };
  if (counts) remove_tenant_files(fenced, node);
  fenced.witness->note(Kind::broker_started, node);
  cluster_.supervisor.launch(broker);
  if (fenced.spec->watchdog) {
    const Program watchdog = [&fenced, node, &process = *broker.process](Context& context) {
      return run_watchdog(context, fenced.watchdogs[node], fenced.spec->interval, process);
    };
    cluster_.supervisor.run_tool(broker.host, "watchdog", {watchdog});
  }
  return broker.process->id();
}

void FencedDeployment::process_ended(const ProcessHandle& process) {
  for (Fenced& fenced : fenced_) {
    for (std::size_t node = 0; node < 2; ++node) {
      if (fenced.pinning == &process) cluster_.supervisor.start_soon(*fenced.probers[node]);
      if (fenced.brokers[node]->process == &process) fenced.witness->note(Kind::broker_ended, node);
      if (fenced.probers[node]->process == &process) fenced.witness->note(Kind::prober_ended, node);
    }
  }
}

bool FencedDeployment::settled() const {
  return std::ranges::all_of(fenced_, [this](const Fenced& fenced) {
    if (fenced.making_topics != nullptr && fenced.making_topics->alive()) return false;
    const FenceWitness& witness = *fenced.witness;
    const Node& home = *fenced.brokers[0];
    const std::size_t node = &cluster_.nodes.movable(home.index) == &home ? 0 : 1;
    const bool goes_back = node == 1 && fenced.spec->failback && !home.host.destroyed();
    const bool contested = witness.promotes(1 - node) || witness.holds(1 - node);
    return witness.is_master(node) && cluster_.serving(*fenced.brokers[node]) && !contested &&
           !goes_back;
  });
}

}  // namespace drydock::scenarios
