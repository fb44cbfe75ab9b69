#include "scenarios/src/world_sim/sim_world.hpp"

#include "engine/broker/broker.hpp"
#include "scenarios/src/world_sim/jvm_of_program.hpp"
#include "scenarios/src/world_sim/pool_of_broker.hpp"

namespace drydock::scenarios {

namespace {

// A JVM that gets SIGTERM before RocketMQ has installed its shutdown hook exits at once.
Task<void> run_with_timing(Context& context, ProcessTiming timing, Task<void> program) {
  if (timing.start > Duration()) {
    Result<void> stopped = co_await context.terminate.wait(context.clock.now() + timing.start);
    if (stopped || stopped.error().code() != ErrorCode::timed_out) co_return;
  }
  co_await std::move(program);
  if (!context.terminate.is_set() || timing.exit == Duration()) co_return;
  [[maybe_unused]] Result<void> slept = co_await sleep_for(context.clock, timing.exit);
}

}  // namespace

SimWorld::SimWorld(const Drill& drill, std::uint64_t seed, bool perturb, OtherServers* servers,
                   OtherServers* programs)
    : drill_(drill),
      servers_(servers),
      programs_(programs),
      behaviour_(behaviour_in(drill)),
      kernel_(sim::KernelOptions{.seed = seed, .perturb_schedule = perturb}),
      hardware_(kernel_, drill) {}

faults::Scheduler& SimWorld::attach(faults::Targets& targets, WorldListener& listener) {
  listener_ = &listener;
  hardware_.on_destroyed([this](SimMachine& machine) { listener_->host_destroyed(machine); });
  for (const auto& machine : hardware_.machines()) {
    machine->host->set_log_sink(
        [this](const std::string& process, LogLevel level, const std::string& line) {
          if (listener_ != nullptr) listener_->logged(process, level, line);
        });
    if (machine->disk != nullptr) {
      machine->files->set_mounted([this, &on = *machine] {
        if (listener_ != nullptr) listener_->mounted(on);
      });
    }
    if (machine->files != nullptr) {
      machine->files->set_stopped(
          [this, &on = *machine](sim::FileSystemStop how, const std::string& device) {
            probes_.file_system_stopped(on.name(), device, how, kernel_.now());
          });
    }
    // Last: files and network hear of power and ended processes first.
    machine->host->add_listener(*this);
  }
  return injector_.emplace(timeline_, targets, hardware_);
}

void SimWorld::shut_down() {
  hardware_.network().set_tap(nullptr);
  // Frames go while everything that they refer to is still there. The power goes, not the processes
  // one by one, because a process in a device wait would outlive its kill.
  for (const auto& machine : hardware_.machines()) machine->host->lose_power();
  for (std::size_t i = 0; i < hardware_.machines().size(); ++i) kernel_.step(kernel_.now());
  listener_ = nullptr;
}

ProcessHandle& SimWorld::spawn(HostHandle& host, ProgramSpec spec) {
  sim::SimProcess& process = hardware_.spawn(machine_of(host), spec.name);
  if (!spec.node.empty()) {
    for (const auto& [site, percent] : drill_.behaviour.buggify) {
      process.chaos().enable(site, static_cast<std::uint32_t>(percent), 100);
    }
  }
  if (is_replaced(spec)) {
    spec.timing.exit = Duration();  // The real program does its own waits.
  } else if (spec.jvm != nullptr) {
    sim::JvmOptions jvm = jvm_options(*spec.jvm, behaviour_);
    if (const auto* const broker = std::get_if<BrokerProgram>(&spec.program)) {
      jvm.transient_pool_bytes += pool_bytes_of(*broker->configuration);
    }
    process.use_jvm(jvm);
  }
  if (spec.timing.long_running) process.set_long_running();
  Spawned& spawned = spawned_.try_emplace(process.id(), process, std::move(spec)).first->second;
  process.start([this, &spawned](Context& context) {
    return run_with_timing(context, spawned.spec.timing, run(spawned, context));
  });
  return spawned.handle;
}

void SimWorld::route(std::uint32_t address, const HostHandle* host) {
  hardware_.network().route(address,
                            host == nullptr ? std::nullopt : std::optional(HostId(host->number())));
}

void SimWorld::change_address(HostHandle& host) {
  route(host.address(), nullptr);
  machine_of(host).host->set_address(host.address() + kNewAddressStep);
  route(host.address(), &host);
}

Task<void> SimWorld::run(Spawned& spawned, Context& context) {
  ProgramSpec& spec = spawned.spec;
  Context& used =
      spec.tap ? spawned.tapped.emplace(observed_by(context, spec.tap(context.observer))) : context;
  if (servers_ != nullptr) used.network.sign_request = servers_->request_signer();
  if (spec.command != nullptr) return programs_->run(spawned.process, spec, used.observer);
  if (is_replaced(spec)) return servers_->run(spawned.process, spec, used.observer);
  if (const auto* const broker = std::get_if<BrokerProgram>(&spec.program)) {
    BrokerWatch watch{.stats = broker->stats, .gauges = &spawned.gauges, .objects = &objects_};
    if (drill_.store == nullptr) return run_broker(used, *broker->configuration, std::move(watch));
    return aged_.run_broker(used, hardware_.machine(spawned.process.host().name()), *spec.jvm,
                            *broker->configuration, std::move(watch));
  }
  if (const auto* const name_server = std::get_if<NameServerConfiguration>(&spec.program)) {
    return run_name_server(used, *name_server);
  }
  if (const auto* const controller = std::get_if<ControllerConfiguration>(&spec.program)) {
    return run_controller(used, *controller);
  }
  return std::get<Program>(spec.program)(used);
}

BrokerGauges SimWorld::gauges_of(const ProcessHandle* process) const {
  if (process == nullptr || process->ending()) return {};
  const auto found = spawned_.find(process->id());
  return found == spawned_.end() ? BrokerGauges() : found->second.gauges;
}

void SimWorld::power_restored(sim::Host& host) {
  SimMachine& machine = hardware_.machine(host.name());
  ++machine.boots;
  if (listener_ == nullptr) return;
  listener_->power_restored(machine);
  injector_->power_restored(host.name());
}

void SimWorld::process_ended(sim::Host& /*host*/, sim::SimProcess& process) {
  const auto found = spawned_.find(process.id());
  if (found == spawned_.end() || listener_ == nullptr) return;
  probes_.count(found->second.spec, process);
  listener_->process_ended(found->second.handle);
}

void SimWorld::out_of_memory(sim::Host& /*host*/, sim::SimProcess& victim) {
  probes_.killed_for_memory(victim, kernel_.now());
}

void SimWorld::reseed(std::uint64_t branch) {
  kernel_.reseed(branch);
  hardware_.reseed(branch);
}

// The tracer notices the new seed by itself.
void SimWorld::change_seed(std::uint64_t seed) {
  kernel_.change_seed(seed);
  reseed(seed);
}

std::vector<reports::DiskUse> SimWorld::disk_use() {
  std::vector<reports::DiskUse> all;
  for (const auto& machine : hardware_.machines()) {
    if (machine->disk != nullptr) all.push_back(disk_use_of(*machine));
  }
  return all;
}

std::int64_t SimWorld::disk_commands(HostHandle& host, const std::string& volume) {
  sim::SimDisk& disk = volume.empty() ? *machine_of(host).disk : hardware_.storage().disk(volume);
  const sim::IoCounters io = disk.queue_of(HostId(host.number())).io();
  return io.reads + io.writes;
}

std::optional<reports::Traffic> SimWorld::traffic() {
  reports::Traffic total{
      .sent_bytes = static_cast<std::int64_t>(hardware_.network().counters().payload_bytes)};
  for (const reports::DiskUse& own : disk_use()) total.written_bytes += own.written_bytes;
  for (const SharedDiskSpec& shared : drill_.shared_disks) {
    sim::SimDisk& disk = hardware_.storage().disk(shared.name);
    for (const std::string& name : shared.attached_to)
      total.written_bytes += disk.queue_of(HostId(host(name).number())).io().written_bytes;
  }
  return total;
}

void SimWorld::report(reports::RunResult& run) {
  run.seed = kernel_.seed();
  run.fingerprint = kernel_.fingerprint().digest().hex();
  run.events = kernel_.events();
  run.ownership = hardware_.storage().ownership();
  if (servers_ != nullptr) run.missing_probes = {reports::Probe::broker_counters};
  SimProbes all = probes_;
  for (const auto& [id, spawned] : spawned_) {
    if (spawned.process.alive()) all.count(spawned.spec, spawned.process);
  }
  all.report(run);
}

}  // namespace drydock::scenarios
