#include "scenarios/src/ha/shared_fs/shared_fs_deployment.hpp"

#include <algorithm>

#include "scenarios/src/cluster/programs.hpp"

namespace drydock::scenarios {

SharedFsDeployment::SharedFsDeployment(Cluster& cluster)
    : Wakeup([](Wakeup& wakeup) { static_cast<SharedFsDeployment&>(wakeup).step(); },
             EventKind::host, cluster.nodes.movable(0).host.number()),
      cluster_(cluster),
      spec_(shared_fs_of(cluster.drill)),
      disk_(cluster.world.shared_storage()->volume(spec_.disk)),
      service_(cluster) {
  Node& first = cluster.nodes.movable(0);
  first.supervised = false;
  first.volume = spec_.disk;
  for (const std::string& name : spec_.clients) {
    HostHandle& host = cluster.world.host(name);
    Node& broker = &host == &first.host ? first : add_spare(cluster, first, host);
    clients_.emplace_back(cluster, service_, clients_.size(), broker,
                          [this](Node& node) { start_broker(node); });
  }
}

void SharedFsDeployment::start() {
  service_.start();
  for (LockClient& client : clients_) cluster_.supervisor.start(client.node);
  step();
}

void SharedFsDeployment::step() {
  service_.step();
  booting_.resize(clients_.size());
  for (std::size_t i = 0; i < clients_.size(); ++i)
    booting_[i] = !clients_[i].node.host.powered() || (booting_[i] && !clients_[i].node.alive());
  Span span{current_stage(), service_.now().count_ns()};
  if (span.stage == Stage::lease_expiry && booting_[service_.locks.holding_client()]) {
    span.holder = service_.locks.holding_client();
    span.of_holder =
        clients_[span.holder].node.host.powered() ? Stage::host_boot : Stage::fault_duration;
  }
  if (spans_.empty() || spans_.back().stage != span.stage ||
      spans_.back().of_holder != span.of_holder)
    spans_.push_back(span);
  cluster_.world.timeline().after(*this, kLeaseStep);
}

// A JVM that is still starting when another host takes over is not the broker whose log counts.
void SharedFsDeployment::start_broker(Node& broker) {
  broker.incarnations = cluster_.nodes.movable(0).incarnations;
  make_current(cluster_.nodes, broker);
  starts_.add(broker, service_.now().count_ns());
  broker.program = [this, &broker] {
    ProgramSpec spec = movable_program(cluster_, broker);
    spec.tap = [this, &broker, record = spec.tap](Observer& next) -> Observer& {
      return &cluster_.nodes.movable(0) == &broker ? record(next) : next;
    };
    return spec;
  };
  cluster_.supervisor.launch(broker);
}

std::optional<reports::DetailedStage> SharedFsDeployment::current_stage() const {
  if (service_.failing_over()) return Stage::server_failover;
  if (!service_.up()) return Stage::fault_duration;
  if (service_.locks.in_grace()) return Stage::server_grace;
  if (service_.locks.holder() == kNoSession) {
    for (std::size_t i = 0; i < clients_.size(); ++i) {
      if (is_running(clients_[i].node) && service_.reaches(i)) return Stage::restart_delay;
    }
    for (std::size_t i = 0; i < booting_.size(); ++i) {
      if (booting_[i] && clients_[i].node.host.powered()) return Stage::host_boot;
    }
    return Stage::fault_duration;
  }
  const LockClient& holder = clients_[service_.locks.holding_client()];
  if (!holder.keeps_lock()) return Stage::lease_expiry;
  if (holder.mounting()) return Stage::file_system_mount;
  const Node& broker = holder.broker;
  if (!broker.alive() || broker.process->ending() || broker.process->terminating())
    return Stage::process_stop;
  if (!cluster_.events.serving_since(broker.process->id())) return Stage::process_start;
  return std::nullopt;
}

std::string SharedFsDeployment::why_unsettled() const {
  if (disk_.destroyed()) return "";
  const Node& broker = cluster_.nodes.movable(0);
  const std::optional<Stage> stage = current_stage();
  if (stage == Stage::lease_expiry) return "the lock of a silent host is never freed";
  if (stage || !cluster_.serving(broker)) return "no host runs a broker that can use the store";
  const auto runs_old_broker = [&broker](const LockClient& client) {
    return &client.broker != &broker && client.broker.alive();
  };
  if (std::ranges::none_of(clients_, runs_old_broker)) return "";
  return broker.name + " still runs on a host that has lost the lock";
}

std::optional<faults::Undo> SharedFsDeployment::apply(const faults::Hit& hit) {
  if (!destroys_disk(hit.fault.kind)) return std::nullopt;
  return destroy_disk(disk_);
}

std::vector<std::string> SharedFsDeployment::volumes(const std::string& host,
                                                     const faults::Selector& /*selector*/) const {
  if (std::ranges::count(spec_.clients, host) == 0) return {};
  return {spec_.disk};
}

reports::StageTimeline SharedFsDeployment::failover_timeline(const reports::RunResult& /*run*/,
                                                             std::int64_t fault_ns,
                                                             std::int64_t served_ns) const {
  const reports::BrokerLife* const life = last_to_serve(cluster_, fault_ns, served_ns);
  const std::int64_t end_ns = life != nullptr ? life->started_ns : served_ns;
  reports::StageTimeline timeline;
  for (std::size_t i = 0; i < spans_.size() && spans_[i].from_ns < end_ns; ++i) {
    const bool is_last = i + 1 == spans_.size() || spans_[i + 1].from_ns >= end_ns;
    const std::int64_t until_ns = is_last ? end_ns : spans_[i + 1].from_ns;
    const bool has_rebooted =
        spans_[i].of_holder && life != nullptr && life->host == spec_.clients[spans_[i].holder];
    const std::optional<Stage> stage = has_rebooted ? spans_[i].of_holder : spans_[i].stage;
    if (until_ns <= fault_ns || (is_last && !stage && life == nullptr)) continue;
    // If the old broker resumed, its host was not waiting for the lease to expire.
    const bool resumed = stage == Stage::lease_expiry && life == nullptr;
    timeline.push_back({stage && !resumed ? *stage : Stage::fault_duration, until_ns});
  }
  if (life == nullptr) return timeline;
  timeline.push_back({Stage::process_start, life->loading_ns});
  timeline.push_back({Stage::store_recovery, life->serving_ns});
  return timeline;
}

// The coarse stage `detect` lasts until a host has the lock, and `mount` follows.
void SharedFsDeployment::refine_stages(const reports::RunResult& run, std::int64_t fault_ns,
                                       std::int64_t served_ns, reports::StageTimes& ends) const {
  const reports::StageTimeline timeline = failover_timeline(run, fault_ns, served_ns);
  if (timeline.empty()) return;
  std::fill_n(ends.begin(), static_cast<std::size_t>(reports::Stage::recover), -1);
  for (const reports::StageMark& mark : timeline) {
    if (mark.stage == Stage::process_start || mark.stage == Stage::store_recovery) continue;
    const bool mounts = mark.stage == Stage::file_system_mount;
    ends.at(static_cast<std::size_t>(mounts ? reports::Stage::mount : reports::Stage::detect)) =
        mark.until_ns;
  }
}

}  // namespace drydock::scenarios
