#include "scenarios/src/cluster/supervisor.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace drydock::scenarios {
namespace {

// A supervisor looks again after this time if the old process has not ended yet.
constexpr Duration kRestartRetry = Duration::ms(100);

// The pause before a server that has crashed is started again, like systemd's RestartSec.
constexpr Duration kCrashRestart = Duration::s(1);

// The order in which a host starts its programs.
constexpr std::array kBootOrder = {NodeKind::name_server, NodeKind::broker,   NodeKind::owner,
                                   NodeKind::companion,   NodeKind::producer, NodeKind::writer,
                                   NodeKind::consumer,    NodeKind::reader,   NodeKind::standby,
                                   NodeKind::command,     NodeKind::proxy};

}  // namespace

void Supervisor::start_servers() {
  start_all({NodeKind::name_server, NodeKind::broker, NodeKind::owner});
}

void Supervisor::start_load() {
  writing_ = true;
  reading_ = true;
  start_all({NodeKind::producer, NodeKind::writer, NodeKind::consumer, NodeKind::reader,
             NodeKind::standby});
}

void Supervisor::stop_writing() {
  writing_ = false;
  terminate_all({NodeKind::producer, NodeKind::writer});
}

void Supervisor::stop_reading() {
  reading_ = false;
  terminate_all({NodeKind::consumer, NodeKind::reader, NodeKind::standby});
}

void Supervisor::start_all(std::initializer_list<NodeKind> kinds) {
  for (const NodeKind kind : kinds) {
    for (Node* const node : nodes_.of(kind)) start(*node);
  }
}

void Supervisor::terminate_all(std::initializer_list<NodeKind> kinds) {
  for (const NodeKind kind : kinds) {
    for (Node* const node : nodes_.of(kind)) {
      if (node->alive()) node->process->terminate();
    }
  }
}

bool Supervisor::wanted(NodeKind kind) const {
  switch (kind) {
    case NodeKind::producer:
    case NodeKind::writer: return writing_;
    case NodeKind::consumer:
    case NodeKind::reader:
    case NodeKind::standby: return reading_;
    default: return true;
  }
}

void Supervisor::start(Node& node) {
  // A client that came back after its time would never be stopped.
  if (!node.host.powered() || !node.supervised || node.held || !wanted(node.kind)) return;
  if (!node.alive()) return launch(node);
  if (node.process->ending()) start_soon(node, kRestartRetry);
}

void Supervisor::start_soon(Node& node, std::optional<Duration> delay) {
  node.on_due = [this](Node& due) { start(due); };
  if (delay) {
    world_.timeline().after(node, *delay);
  } else {
    world_.timeline().post(node);
  }
}

void Supervisor::launch(Node& node) {
  ProgramSpec spec = node.program();
  spec.node = node.name;
  // The name selects the random streams, so each incarnation draws its own numbers.
  spec.name = fmt::format("{}#{}", node.name, ++node.incarnations);
  const bool first = node.incarnations == 1;
  spec.timing = {.long_running = first && !timing_.fresh_timers,
                 .start = first ? Duration() : node.start_time,
                 .exit = node.exit_time};
  if (!first) expect_start(node, Duration());
  if (before_launch) before_launch(node, spec);
  node.process = &world_.spawn(node.host, std::move(spec));
  node.process_ids.push_back(node.process->id());
  faults_.process_starting(node.name, *node.process);
}

void Supervisor::expect_start(const Node& node, Duration delay) {
  if (node.start_time == Duration()) return;
  const std::int64_t end_ns = world_.timeline().now_ns() + (delay + node.start_time).count_ns();
  starts_end_ns_ = std::max(starts_end_ns_.value_or(0), end_ns);
}

std::optional<std::int64_t> Supervisor::restarts_end_ns() const {
  std::optional<std::int64_t> end_ns = starts_end_ns_;
  for (const Node* const broker : nodes_.brokers()) {
    if (!broker->start_when_ended || timing_.legacy) continue;
    const Duration rest =
        broker->configuration->replication_at_stop + broker->exit_time + broker->start_time;
    end_ns = std::max(end_ns.value_or(0), world_.timeline().now_ns() + rest.count_ns());
  }
  return end_ns;
}

void Supervisor::restart(Node& node) {
  if (!node.supervised) return;
  if (node.alive() && !node.process->ending() && node.process->terminating()) {
    node.start_when_ended = true;
    return;
  }
  // A host that is still booting starts its programs itself.
  if (world_.timeline().now_ns() >= booted_ns_[node.host.number()]) start_soon(node);
}

void Supervisor::restart_cleanly(Node& node) {
  if (!node.alive()) return;
  node.start_when_ended = true;
  node.terminate();
}

ProcessHandle& Supervisor::run_tool(HostHandle& host, const std::string& kind, ProgramSpec spec) {
  spec.name = fmt::format("{}#{}", kind, ++tools_);
  return world_.spawn(host, std::move(spec));
}

void Supervisor::process_ended(const ProcessHandle& process) {
  for (Node* const node : nodes_.all()) {
    if (node->process != &process) continue;
    if (node->kind == NodeKind::owner && writing_) {
      for (Node* const writer : nodes_.of(NodeKind::writer)) {
        if (&writer->host == &node->host) start_soon(*writer);
      }
    }
    if (node->kind == NodeKind::broker && process.crashed()) node->has_crashed = true;
    const bool failed = !process.killed() && (process.crashed() || !process.terminating());
    if (node->has_crashed && failed && node->supervised) start_soon(*node, kCrashRestart);
    // A host that went down starts its programs when it has booted.
    if (std::exchange(node->start_when_ended, false) && node->host.powered()) start_soon(*node);
  }
}

void Supervisor::power_restored(HostHandle& host) {
  const std::string& machine = host.spec().machine.empty() ? host.name() : host.spec().machine;
  const Duration boot = host.spec().boot_is_drawn
                            ? draw_time(timing_.host_boot, seed_, "boot/" + machine)
                            : host.spec().boot;
  // Most of a boot is spent in the firmware and the kernel. The network is assumed to come up this
  // long before the programs start.
  constexpr Duration kNetworkLead = Duration::s(5);
  if (!timing_.legacy)
    host.stay_silent_until(world_.timeline().now_ns() + (boot - kNetworkLead).count_ns());
  for (const NodeKind kind : kBootOrder) {
    for (Node* const node : nodes_.of(kind)) {
      // A writer on a shared disk starts when the disk's owner has mounted it.
      const bool waits_for_owner = kind == NodeKind::writer && !host.spec().disk;
      if (&node->host != &host || !wanted(kind) || waits_for_owner) continue;
      booted_ns_[host.number()] = world_.timeline().now_ns() + boot.count_ns();
      if (host.spec().boot_is_drawn) expect_start(*node, boot);
      start_soon(*node, boot);
    }
  }
}

}  // namespace drydock::scenarios
