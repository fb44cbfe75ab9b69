#include "scenarios/src/ha/controller/controlled_deployment.hpp"

#include <algorithm>

#include "scenarios/src/ha/controller/controller_section.hpp"
#include "scenarios/src/ha/controller/election_request.hpp"
#include "scenarios/src/ha/registry.hpp"

namespace drydock::scenarios {
namespace {

constexpr std::uint16_t kControllerPort = 9878;
constexpr std::int64_t kRaftLeader = 2;  // In the event raft.role-changed.

}  // namespace

ControlledDeployment::ControlledDeployment(Cluster& cluster)
    : ElectedDeployment(cluster), logs_(cluster.drill.groups.size()) {
  add_controllers();
  for (Node* const broker : cluster.nodes.brokers()) {
    broker->conf().ha.controlled.controllers = addresses_;
    broker->held = broker->conf().ha.controller_mode;
  }
  if (!cluster.cell.brokers.front().ha.controller_mode)
    classic_ = ha_modes().front()->deploy(cluster);
}

std::string ControlledDeployment::why_not_in_sync(const Node& broker,
                                                  std::int64_t topics_created_ns) const {
  if (classic_ != nullptr) return classic_->why_not_in_sync(broker, topics_created_ns);
  return ElectedDeployment::why_not_in_sync(broker, topics_created_ns);
}

bool ControlledDeployment::was_elected_last(const Node& broker) const {
  const std::string& elected = log_of(broker).master();
  if (classic_ == nullptr || !elected.empty()) return elected == broker.name;
  return cluster_.drill.brokers[broker.index].role == "master";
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
      node->draw_start_from(cluster_.drill.timing.name_server_start, cluster_.seed);
    }
    program.program = configuration;
    node->program = [this, node, program] { return witnessed(*node, program); };
    controllers_.push_back(node);
  }
}

void ControlledDeployment::start() {
  for (Node* const controller : controllers_) cluster_.supervisor.start(*controller);
}

void ControlledDeployment::release(const std::string& role, std::optional<std::int32_t> group) {
  for (Node* const broker : cluster_.nodes.brokers()) {
    if (!broker->held || cluster_.drill.brokers[broker->index].role != role) continue;
    if (group && broker->group != *group) continue;
    broker->held = false;
    cluster_.supervisor.start_soon(*broker);
  }
}

void ControlledDeployment::node_event(Node& node, EventName name, std::int64_t a, std::int64_t b) {
  if (node.kind == NodeKind::broker) {
    broker_event(node, name, a, b);
  } else {
    controller_event(node, name, a, b);
  }
}

void ControlledDeployment::broker_event(Node& broker, EventName name, std::int64_t a,
                                        std::int64_t b) {
  log_of(broker).broker_event(broker.name, name, a, b, cluster_.world.timeline().now_ns());
  if (name == EventName::broker_role_changed && b == 0) release("slave", broker.group);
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

const Node* ControlledDeployment::broker_at(std::int64_t address) const {
  for (const Node* const broker : cluster_.nodes.brokers()) {
    if (broker->advertised_address() == address) return broker;
  }
  return nullptr;
}

// A learner is never elected. If only learners are left, an operator would rebuild the group from
// the longest of their logs.
const Node* ControlledDeployment::survivor(std::int32_t group) const {
  const auto end_of = [this](const Node* each) { return cluster_.events.end_of_log(each->index); };
  const Node* longest = nullptr;
  for (const Node* const broker : cluster_.nodes.brokers()) {
    if (broker->group != group || broker->host.destroyed()) continue;
    if (!broker->conf().ha.controlled.async_learner || !cluster_.serving(*broker)) return nullptr;
    if (longest == nullptr || end_of(broker) > end_of(longest)) longest = broker;
  }
  return longest;
}

const Node* ControlledDeployment::first_unsettled() const {
  for (const Node* const broker : cluster_.nodes.brokers()) {
    if (broker->host.destroyed() || !broker->conf().ha.controller_mode) continue;
    const ElectionLog& log = log_of(*broker);
    const bool joins = !broker->conf().ha.controlled.async_learner;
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

const Node* ControlledDeployment::selected(const faults::Selector& selector) const {
  if (selector.by != faults::Selector::By::role) return nullptr;
  if (selector.value == "controller") return leader_ != nullptr ? leader_ : controllers_.front();
  return ElectedDeployment::selected(selector);
}

std::optional<faults::Undo> ControlledDeployment::apply(const faults::Hit& hit) {
  if (hit.fault.kind != faults::FaultKind::operator_promote) return std::nullopt;
  const Node& broker = *cluster_.nodes.named(hit.target);
  const std::optional<std::int64_t> id = log_of(broker).id_of(broker.name);
  if (!id || !broker.host.powered()) return faults::Undo();
  cluster_.supervisor.run_tool(
      broker.host, "admin",
      {[conf = broker.conf(), id = *id, refused = hit.in_vain](Context& context) {
        return request_election(context, conf, id, refused);
      }});
  return faults::permanent(true);
}

void ControlledDeployment::record(const PhaseTimes& times, reports::RunResult& run) const {
  if (run.missing_probes.contains(reports::Probe::engine_events)) return;
  reports::FailoverReport& report = run.failover.emplace();
  for (const ElectionLog& log : logs_) log.report(times.warm_ns, times.settle_ns, report);
  for (const Node* const broker : cluster_.nodes.brokers()) {
    if (classic_ == nullptr || broker->conf().ha.controlled.async_learner) continue;
    log_of(*broker).report_if_never_joined(broker->name, report);
  }
  std::ranges::stable_sort(report.elections, {}, &reports::Election::elected_ns);
  std::ranges::stable_sort(report.exclusions, {}, &reports::Exclusion::began_ns);
  report.refused_peers = refused_peers_;
}

}  // namespace drydock::scenarios
