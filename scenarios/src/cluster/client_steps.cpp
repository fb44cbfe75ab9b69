#include "scenarios/src/cluster/client_steps.hpp"

#include <algorithm>
#include <limits>

#include "scenarios/src/cluster/cluster.hpp"
#include "scenarios/src/drill/ha_rules.hpp"
#include "scenarios/src/workload/admin_programs.hpp"

namespace drydock::scenarios {
namespace {

int queues_of(const Drill& drill, const std::string& topic) {
  const auto declared = std::ranges::find(drill.topics, topic, &TopicSpec::name);
  if (declared != drill.topics.end()) return declared->queues;
  int queues = 0;
  for (const ProducerSpec& producer : drill.producers) {
    if (producer.topic == topic) queues = std::max(queues, producer.queues);
  }
  return queues;
}

bool is_in_group_of(const reports::ConsumerRecord& member, const ConsumerSpec& consumer) {
  const bool shares_queues = !member.group.empty() && member.group == consumer.group;
  return member.topic == consumer.topic && (shares_queues || member.name == consumer.name);
}

void allow_repeated_pops(Recorder& recorder, const ConsumerSpec& consumer, std::int64_t until_ns) {
  const std::vector<reports::ConsumerRecord>& started = recorder.history().consumers;
  for (std::uint32_t i = 0; i < started.size(); ++i) {
    if (is_in_group_of(started[i], consumer)) recorder.deferred().pops().rewound(i, until_ns);
  }
}

reports::ResetToEnd reset_of(const Recorder& recorder, const ConsumerSpec& consumer) {
  const reports::History& history = recorder.history();
  reports::ResetToEnd reset{recorder.now_ns()};
  for (const reports::ConsumerRecord& member : history.consumers) {
    if (!is_in_group_of(member, consumer)) continue;
    for (const auto& [queue, key] : member.newest_by_queue) {
      if (const auto send = history.find(key))
        reset.reached_ns[queue] = std::max(reset.reached_ns[queue], send->invoked_ns);
    }
  }
  return reset;
}

// A message that is sent during a reset to the end can be on either side of it.
Task<void> run_reset(Context& context, Cluster& cluster, const ConsumerSpec& consumer,
                     std::vector<Endpoint> masters, faults::Hit hit) {
  const bool to_last = hit.fault.parameters.to_last;
  // A broadcast consumer has no offsets on the brokers.
  const OffsetReset reset{std::move(masters), consumer.group, consumer.topic,
                          consumer.broadcast ? 0 : queues_of(cluster.drill, consumer.topic),
                          to_last};
  allow_repeated_pops(cluster.recorder, consumer, std::numeric_limits<std::int64_t>::max());
  const bool accepted = co_await reset_offsets(context, reset);
  allow_repeated_pops(cluster.recorder, consumer, cluster.recorder.now_ns());
  if (!accepted) hit.in_vain();
  if (!accepted || !to_last) co_return;
  const auto is_member = [&consumer](const ConsumerSpec& each) {
    return each.group == consumer.group && each.topic == consumer.topic;
  };
  for (const ConsumerSpec& member : cluster.drill.consumers | std::views::filter(is_member)) {
    reports::ResetToEnd moved = reset_of(cluster.recorder, member);
    // RocketMQ 5 moves only the first member of a broadcast group that pulls from a queue.
    moved.may_have_missed =
        member.broadcast && std::ranges::count_if(cluster.drill.consumers, is_member) > 1;
    cluster.recorder.history().resets[member.name].push_back(std::move(moved));
  }
}

}  // namespace

void hold_late_producers(Cluster& cluster) {
  for (const FaultSpec& fault : cluster.cell.faults) {
    if (fault.kind == faults::FaultKind::load_start) cluster.nodes.selected(fault.on)->held = true;
  }
}

std::vector<std::uint32_t> possible_broker_addresses(const Cluster& cluster) {
  const Drill& drill = cluster.drill;
  const auto changes = static_cast<std::uint32_t>(std::ranges::count(
      cluster.cell.faults, faults::FaultKind::host_new_address, &FaultSpec::kind));
  std::vector<std::uint32_t> addresses;
  for (const HostSpec& host : drill.hosts) {
    const auto runs_here = [&](const BrokerSpec& broker) {
      return drill.ha->runs_on(broker, host.name);
    };
    if (std::ranges::none_of(drill.brokers, runs_here)) continue;
    for (std::uint32_t i = 0; i <= changes; ++i)
      addresses.push_back(cluster.world.host(host.name).address() + i * kNewAddressStep);
  }
  return addresses;
}

faults::Undo start_late_producer(Cluster& cluster, const faults::Hit& hit) {
  Node& producer = *cluster.nodes.named(hit.target);
  if (!std::exchange(producer.held, false) || producer.host.destroyed()) return nullptr;
  cluster.supervisor.restart(producer);
  return faults::permanent(true);
}

faults::Undo start_offset_reset(Cluster& cluster, const faults::Hit& hit) {
  const Drill& drill = cluster.drill;
  const ConsumerSpec& consumer =
      *std::ranges::find(drill.consumers, hit.target, &ConsumerSpec::name);
  const auto topic = std::ranges::find(drill.topics, consumer.topic, &TopicSpec::name);
  std::vector<Endpoint> masters;
  HostHandle* host = nullptr;
  for (std::int32_t group = 0; group < std::ssize(drill.groups); ++group) {
    if (topic != drill.topics.end() && std::ranges::count(topic->groups, group) == 0) continue;
    const std::vector<Node*> writable = cluster.writable(group);
    // The checkers take a reset to apply to every queue of the topic.
    if (writable.empty()) return nullptr;
    masters.push_back(writable.front()->endpoint());
    host = &writable.front()->host;
  }
  if (host == nullptr) return nullptr;
  cluster.supervisor.run_tool(*host, "admin",
                              {[&cluster, &consumer, masters, hit](Context& context) {
                                return run_reset(context, cluster, consumer, masters, hit);
                              }});
  return faults::permanent(true);
}

faults::Undo give_new_address(Cluster& cluster, const faults::Hit& hit) {
  Node& broker = *cluster.nodes.named(hit.target);
  if (broker.host.destroyed()) return nullptr;
  if (broker.alive()) broker.process->kill();
  broker.former_addresses.push_back(broker.host.address());
  cluster.world.change_address(broker.host);
  cluster.events.has_address(broker.index, broker.host.address());
  return [&cluster, &broker] { cluster.supervisor.restart(broker); };
}

}  // namespace drydock::scenarios
