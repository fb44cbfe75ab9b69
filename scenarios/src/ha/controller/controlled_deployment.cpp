#include "scenarios/src/ha/controller/controlled_deployment.hpp"

#include <algorithm>

#include "scenarios/src/ha/controller/controller_section.hpp"

namespace drydock::scenarios {
namespace {

constexpr std::uint16_t kControllerPort = 9878;
constexpr std::int64_t kRaftLeader = 2;  // In the event raft.role-changed.

}  // namespace

ControlledDeployment::ControlledDeployment(Cluster& cluster)
    : cluster_(cluster), logs_(cluster.drill.groups.size()) {
  add_controllers();
  for (Node* const broker : cluster.nodes.brokers()) prepare_broker(*broker);
}

void ControlledDeployment::add_controllers() {
  const ControllersSpec& spec = controllers_of(cluster_.drill);
  ControllerConfiguration configuration = spec.configuration;
  configuration.behaviour = cluster_.cell.brokers.front().store.behaviour;
  configuration.bugs = cluster_.cell.brokers.front().store.bugs;
  for (const FenceProgramSpec& member : spec.members) {
    addresses_.push_back({cluster_.world.host(member.host).address(), kControllerPort});
    configuration.peers.push_back(
        {"n" + std::to_string(configuration.peers.size()), addresses_.back()});
  }
  for (const FenceProgramSpec& member : spec.members) {
    configuration.self_id = configuration.peers[controllers_.size()].id;
    Node* node = cluster_.nodes.named(member.name);
    ProgramSpec program;
    if (spec.in_name_servers) {
      program = node->program();
      configuration.name_server = std::get<NameServerConfiguration>(program.program);
    } else {
      node = &cluster_.nodes.add(NodeKind::companion, member.name, "controller",
                                 cluster_.world.host(member.host));
      node->start_time =
          draw_time(cluster_.drill.timing.name_server_start, cluster_.seed, "start/" + member.name);
    }
    program.program = configuration;
    node->program = [this, node, program] { return witnessed(*node, program); };
    controllers_.push_back(node);
  }
}

// The topology decides which brokers form a group, so they all get the first one's names.
void ControlledDeployment::prepare_broker(Node& broker) {
  const Node& first = **std::ranges::find(cluster_.nodes.brokers(), broker.group, &Node::group);
  broker.configuration->broker_name = first.configuration->broker_name;
  broker.configuration->broker_cluster_name = first.configuration->broker_cluster_name;
  broker.configuration->ha.controlled.controllers = addresses_;
  broker.role = "slave";
  broker.supervised = false;
  broker.program = [this, &broker, plain = broker.program] { return witnessed(broker, plain()); };
}

ProgramSpec ControlledDeployment::witnessed(Node& node, ProgramSpec spec) {
  spec.tap = [this, &node, tap = spec.tap](Observer& next) -> Observer& {
    return witnesses_.emplace_back(*this, node, tap ? tap(next) : next);
  };
  return spec;
}

void ControlledDeployment::start() {
  for (Node* const controller : controllers_) cluster_.supervisor.start(*controller);
}

void ControlledDeployment::release(const std::string& role, std::optional<std::int32_t> group) {
  for (Node* const broker : cluster_.nodes.brokers()) {
    if (broker->supervised || cluster_.drill.brokers[broker->index].role != role) continue;
    if (group && broker->group != *group) continue;
    broker->supervised = true;
    cluster_.supervisor.start_soon(*broker);
  }
}

void ControlledDeployment::Witness::event(EventName name, std::int64_t a, std::int64_t b) {
  if (name == EventName::peer_refused) ++deployment_.refused_peers_;
  if (node_.kind == NodeKind::broker) {
    deployment_.broker_event(node_, name, a, b);
  } else {
    deployment_.controller_event(node_, name, a, b);
  }
  next_.event(name, a, b);
}

void ControlledDeployment::broker_event(Node& broker, EventName name, std::int64_t a,
                                        std::int64_t b) {
  log_of(broker).broker_event(broker.name, name, a, b, cluster_.world.timeline().now_ns());
  if (name != EventName::broker_role_changed) return;
  broker.role = b == 0 ? "master" : "slave";
  if (b != 0) return;
  broker.master_since = static_cast<int>(a);
  release("slave", broker.group);
}

void ControlledDeployment::controller_event(const Node& controller, EventName name, std::int64_t a,
                                            std::int64_t b) {
  const std::int64_t now_ns = cluster_.world.timeline().now_ns();
  if (name == EventName::raft_role_changed && a == kRaftLeader && b >= term_) {
    leader_ = &controller;
    term_ = b;
    release("master", std::nullopt);
  } else if (name == EventName::controller_broker_inactive && &controller == leader_) {
    if (const Node* const broker = broker_at(a)) log_of(*broker).inactive(broker->name, now_ns);
  } else if (name == EventName::controller_master_elected) {
    if (const Node* const broker = broker_at(b)) log_of(*broker).elected(broker->name, a, now_ns);
  }
}

void ControlledDeployment::process_ended(const ProcessHandle& process) {
  for (Node* const broker : cluster_.nodes.brokers()) {
    if (broker->process == &process && broker->is_master()) broker->role = "slave";
  }
}

const Node* ControlledDeployment::broker_at(std::int64_t address) const {
  for (const Node* const broker : cluster_.nodes.brokers()) {
    if (broker->host.address() == address) return broker;
  }
  return nullptr;
}

const Node* ControlledDeployment::first_unsettled() const {
  for (const Node* const broker : cluster_.nodes.brokers()) {
    if (broker->host.destroyed()) continue;
    const ElectionLog& log = log_of(*broker);
    const bool joins = !broker->configuration->ha.controlled.async_learner;
    if (broker->is_master() != (log.master() == broker->name)) return broker;
    if (joins && !log.is_member(broker->name)) return broker;
  }
  return nullptr;
}

std::string ControlledDeployment::why_unsettled() const {
  const Node* const broker = first_unsettled();
  if (broker == nullptr) return "";
  if (broker->is_master()) return broker->name + " stays a master after it has been replaced";
  if (log_of(*broker).master() == broker->name) return broker->name + " is not elected again";
  return broker->name + " does not join the SyncStateSet";
}

std::string ControlledDeployment::why_not_in_sync(const Node& broker,
                                                  std::int64_t topics_created_ns) const {
  if (broker.is_slave() && cluster_.events.metadata_copied_ns(broker.index) <= topics_created_ns) {
    return broker.name + " had not copied the topics from its master";
  }
  return why_unsettled();
}

const Node* ControlledDeployment::selected(const faults::Selector& selector) const {
  if (selector.by != faults::Selector::By::role) return nullptr;
  if (selector.value == "controller") return leader_ != nullptr ? leader_ : controllers_.front();
  for (const Node* const broker : cluster_.nodes.brokers()) {
    const char* const role = log_of(*broker).master() == broker->name ? "master" : "slave";
    if (selector.value == role && !broker->host.destroyed()) return broker;
  }
  return nullptr;
}

void ControlledDeployment::record(const PhaseTimes& times, reports::RunResult& run) const {
  if (run.missing_probes.contains(reports::Probe::engine_events)) return;
  reports::FailoverReport& report = run.failover.emplace();
  for (const ElectionLog& log : logs_) log.report(times.warm_ns, times.settle_ns, report);
  std::ranges::stable_sort(report.elections, {}, &reports::Election::elected_ns);
  std::ranges::stable_sort(report.exclusions, {}, &reports::Exclusion::began_ns);
  report.refused_peers = refused_peers_;
}

const reports::Election* ControlledDeployment::ending_election(const reports::RunResult& run,
                                                               std::int64_t fault_ns,
                                                               std::int64_t served_ns) const {
  if (!run.failover) return nullptr;
  const reports::Election* last = nullptr;
  for (const reports::Election& election : run.failover->elections) {
    if (election.serving_ns > fault_ns && election.serving_ns <= served_ns) last = &election;
  }
  if (last == nullptr) return nullptr;
  const auto restarted = [&](const reports::BrokerLife& life) {
    return cluster_.nodes.broker(life.broker).name == last->broker && life.started_ns > fault_ns &&
           life.started_ns < last->serving_ns;
  };
  return std::ranges::any_of(cluster_.events.way_back().lives, restarted) ? nullptr : last;
}

void ControlledDeployment::refine_stages(const reports::RunResult& run, std::int64_t fault_ns,
                                         std::int64_t served_ns, reports::StageTimes& ends) const {
  const reports::Election* const election = ending_election(run, fault_ns, served_ns);
  if (election == nullptr) return;
  ends = reports::kNoStageEnds;
  const auto end_of = [&ends](reports::Stage stage) -> std::int64_t& {
    return ends[static_cast<std::size_t>(stage)];
  };
  end_of(reports::Stage::detect) = election->detected_ns;
  end_of(reports::Stage::decide) = election->elected_ns;
  end_of(reports::Stage::recover) = election->serving_ns;
  const reports::StageTimeline timeline = failover_timeline(run, fault_ns, served_ns);
  for (const reports::StageMark& mark : timeline) {
    if (mark.stage == reports::DetailedStage::slave_resync) {
      end_of(reports::Stage::resync) = mark.until_ns;
    }
  }
  end_of(reports::Stage::route) = timeline.back().until_ns;
}

reports::StageTimeline ControlledDeployment::failover_timeline(const reports::RunResult& run,
                                                               std::int64_t fault_ns,
                                                               std::int64_t served_ns) const {
  using enum reports::DetailedStage;
  const reports::Election* const ending = ending_election(run, fault_ns, served_ns);
  if (ending == nullptr) return {};
  const reports::WayBack& way = cluster_.events.way_back();
  reports::StageTimeline timeline = {{failure_detection, ending->detected_ns},
                                     {election, ending->serving_ns}};
  const std::int32_t group = cluster_.nodes.named(ending->broker)->group;
  if (copies_awaited(cluster_.drill, cluster_.cell, group) > 1) {
    timeline.push_back(
        {slave_resync, reports::first_in(way.slave_acks_ns, ending->serving_ns, served_ns)});
  }
  const std::int64_t route_ns = reports::first_in(way.routes_ns, ending->serving_ns, served_ns);
  timeline.push_back({route_refresh, std::max(route_ns, ending->serving_ns)});
  return timeline;
}

}  // namespace drydock::scenarios
