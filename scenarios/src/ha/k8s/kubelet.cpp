#include "scenarios/src/ha/k8s/kubelet.hpp"

#include <algorithm>

#include "engine/client/producer.hpp"
#include "engine/types/present.hpp"
#include "scenarios/src/drill/device_path.hpp"
#include "scenarios/src/ha/k8s/store_removal.hpp"
#include "scenarios/src/workload/bodies.hpp"

namespace drydock::scenarios {
namespace {

// A real kubelet watches the API server. Polling at this interval stands for the watch's delay.
constexpr Duration kApiPollInterval = Duration::ms(500);
constexpr Duration kApiTimeout = Duration::s(10);
// Every broker has this topic from its start.
constexpr std::string_view kProbeTopic = "BenchmarkTest";
constexpr std::size_t kProbeBodyBytes = 16;

cloud::PodWorker::Outcome outcome_of(bool success) {
  return success ? cloud::PodWorker::Outcome::success : cloud::PodWorker::Outcome::failure;
}

// The API server closes each connection that it accepts. That proves that its process runs and that
// the network works in both directions. The request itself is a call of the model.
Task<bool> reach_api_server(Context& context, Endpoint server) {
  const ConnectOptions options{.deadline = context.clock.now() + kApiTimeout};
  Result<std::unique_ptr<Stream>> stream = co_await context.network.connect(server, options);
  if (!stream) co_return false;
  Result<ByteChain> answer = co_await (*stream)->read(1, options.deadline);
  co_return !answer && answer.error().code() == ErrorCode::end_of_stream;
}

// The kernel completes the handshake, so this succeeds even if the broker is stuck.
Task<bool> probe_with_tcp(Context& context, Endpoint broker, Duration timeout) {
  const ConnectOptions options{.deadline = context.clock.now() + timeout};
  Result<std::unique_ptr<Stream>> stream = co_await context.network.connect(broker, options);
  co_return stream.has_value();
}

Task<bool> probe_with_send(Context& context, Endpoint broker, Duration timeout, std::uint64_t key) {
  ProducerOptions options;
  options.send_timeout = timeout;
  options.retries = 0;
  Producer producer(context, broker, options, "probe");
  OutgoingMessage message;
  message.topic = SharedBytes::copy_of(std::as_bytes(std::span(kProbeTopic)));
  message.key = key;
  message.body = body_of(key, kProbeBodyBytes);
  const SendOutcome outcome = co_await producer.send(message);
  co_await producer.close();
  co_return outcome.status == SendStatus::acked;
}

Task<bool> probe_program(Context& context, CommandNode& program, cloud::Probe probe) {
  if (probe.kind == cloud::Probe::Kind::tcp) {
    const Endpoint port{program.node.host.address(), program.spec.ready_port};
    co_return co_await probe_with_tcp(context, port, probe.timeout);
  }
  const Result<void> ready = co_await program.ask(context, context.clock.now() + probe.timeout);
  co_return ready.has_value();
}

Task<void> remove_ended_store(Context& context, PodSlot& slot) {
  Result<void> removed = co_await remove_store(context.files, *slot.thread, slot.broker->conf());
  slot.has_files = !removed;
  slot.removing = false;
}

}  // namespace

Task<bool> next_kubernetes_step(Context& context) {
  Result<void> stopped = co_await context.terminate.wait(context.clock.now() + kKubernetesStep);
  co_return !stopped && stopped.error().code() == ErrorCode::timed_out;
}

Kubelet::Kubelet(KubernetesModel& model, std::size_t index, HostHandle& host)
    : node(
          model.cluster.nodes.add(NodeKind::companion, kubelet_name(host.name()), "kubelet", host)),
      model_(model),
      index_(index) {
  const Program program = [this](Context& context) { return run(context); };
  node.program = [program] { return ProgramSpec{program}; };
}

bool Kubelet::in_contact() const {
  return running() && last_sync_ && model_.now() - *last_sync_ <= kApiPollInterval * 2;
}

Task<void> Kubelet::run(Context& context) {
  last_sync_.reset();
  for (PodSlot& slot : slots) adopt(context, slot);
  context.scope.spawn(keep_in_sync(context));
  for (bool runs = true; runs;) {
    for (PodSlot& slot : slots) act(context, slot);
    const bool goes_on = co_await next_kubernetes_step(context);
    runs = goes_on;
  }
}

// A reboot, or a kill during an unmount, has removed the mount.
void Kubelet::adopt(Context& context, PodSlot& slot) {
  slot.worker.emplace(model_.settings, index_, slot.pod, model_.draw, model_.events);
  slot.removing = false;
  if (slot.broker == nullptr) return;
  if (slot.spec->is_ephemeral()) slot.thread = &context.workers.add(slot.broker->name);
  if (slot.spec->volume.empty()) return;
  slot.thread = &context.workers.add(slot.spec->volume);
  const Result<std::vector<AttachedDisk>> disks = control().attached();
  if (std::ranges::count(*disks, slot.spec->mount_point(), &AttachedDisk::mount_point) == 0)
    slot.mount = 0;
}

void Kubelet::act(Context& context, PodSlot& slot) {
  using Order = cloud::PodWorker::Order;
  if (slot.removing || model_.cluster.nodes.movable(slot.pod).held) return;
  if (slot.has_files && last_sync_ && slot.store_has_ended(present(slot.worker).uid())) {
    slot.removing = true;
    return context.scope.spawn(remove_ended_store(context, slot));
  }
  switch (present(slot.worker).step(model_.now(), slot.facts())) {
    case Order::none: return;
    case Order::mount: return context.scope.spawn(mount(slot));
    case Order::unmount: return context.scope.spawn(unmount(slot));
    case Order::start: return model_.start_container(slot);
    case Order::terminate:
      if (slot.spec->forwards_sigterm) slot.broker->process->terminate();
      return;
    case Order::kill: slot.killed_ns = model_.now().count_ns(); return slot.broker->process->kill();
    case Order::probe:
      return context.scope.spawn(probe(context, slot, present(slot.worker).probe(), model_.now()));
  }
}

// The first heartbeat is immediate, and the later ones have a random phase.
Task<void> Kubelet::keep_in_sync(Context& context) {
  using Heartbeat = cloud::ControlPlane::Heartbeat;
  const Duration period = model_.settings.timers.lease_renewal;
  const cloud::Times phases = {Duration(), period};
  Duration next_heartbeat = model_.now() - model_.draw(phases);
  for (;;) {
    const bool reached = co_await reach_api_server(context, model_.api_server);
    if (reached) {
      sync(model_.now() >= next_heartbeat ? Heartbeat::yes : Heartbeat::no);
      while (next_heartbeat <= model_.now()) next_heartbeat += period;
    }
    Result<void> slept = co_await sleep_for(context.clock, kApiPollInterval);
    if (!slept) co_return;
  }
}

void Kubelet::sync(cloud::ControlPlane::Heartbeat heartbeat) {
  const Duration now = model_.now();
  last_sync_ = now;
  std::vector<cloud::PodStatus> statuses;
  for (PodSlot& slot : slots)
    statuses.push_back(
        present(slot.worker).sync(now, model_.plane.view(index_, slot.pod), slot.facts()));
  model_.plane.report(now, index_, statuses, heartbeat);
}

// As a CSI driver does, it checks the file system first. Without an attachment there is no device.
Task<void> Kubelet::mount(PodSlot& slot) {
  const std::uint32_t attachment = slot.attachment;
  const std::string device = device_of(slot.spec->volume);
  if (attachment != 0) {
    Result<void> checked = co_await control().check(*slot.thread, device);
    if (checked && slot.attachment == attachment) {
      const MountOptions options;
      const std::string point = slot.spec->mount_point();
      Result<void> mounted = co_await control().mount(*slot.thread, device, point, options);
      if (mounted) slot.mount = attachment;
    }
  }
  present(slot.worker).volume_done(model_.now(), outcome_of(slot.mount != 0));
}

Task<void> Kubelet::unmount(PodSlot& slot) {
  const std::string point = slot.spec->mount_point();
  Result<void> unmounted = co_await control().unmount(*slot.thread, point);
  if (unmounted) slot.mount = 0;
  present(slot.worker).volume_done(model_.now(), outcome_of(slot.mount == 0));
}

Task<void> Kubelet::probe(Context& context, PodSlot& slot, cloud::Probe probe, Duration ordered) {
  const Node& server = *slot.broker;
  Task<bool> probing = server.moves
                           ? probe_program(context, model_.cluster.commands.of(server), probe)
                       : probe.kind == cloud::Probe::Kind::tcp
                           ? probe_with_tcp(context, server.endpoint(), probe.timeout)
                           : probe_with_send(context, server.endpoint(), probe.timeout,
                                             reports::kFirstProbeKey + model_.probes_sent++);
  const bool passed = co_await std::move(probing);
  present(slot.worker).probe_done(model_.now(), ordered, outcome_of(passed));
}

}  // namespace drydock::scenarios
