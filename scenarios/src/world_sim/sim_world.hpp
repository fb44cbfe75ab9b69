// scenarios/src/world_sim is the simulated world: the only folder of scenarios that includes sim/.
//
//   sim_world     the World interface on a simulated kernel
//   sim_hardware  hosts, disks and links (sim_machine, sim_storage, sim_links)
//   sim_object_store  the object store of tiered storage
//   aged_stores   the recovery and the backlog of stores that exist only as a shape
//   sim_probes    what the simulated kernel saw of each process
//   modelled      what the simulation lacks, takes for granted and leaves out
//   sim_run       one (drill, cell, seed) in this world
//   runner        from that to a judged result
//   monitor_sampler  the metrics that operators monitor, second by second
//   trace_reader  the named events of a run, as they happen
//   testbed       the same for generated runs, and for tests of your own
#pragma once

#include <map>

#include "engine/broker/broker.hpp"
#include "faults/on_sim/sim_handles.hpp"
#include "faults/on_sim/sim_injector.hpp"
#include "scenarios/src/drill/cells.hpp"
#include "scenarios/src/workload/client_program.hpp"
#include "scenarios/src/world_sim/aged_stores.hpp"
#include "scenarios/src/world_sim/other_servers.hpp"
#include "scenarios/src/world_sim/sim_hardware.hpp"
#include "scenarios/src/world_sim/sim_object_store.hpp"
#include "scenarios/src/world_sim/sim_probes.hpp"

namespace drydock::scenarios {

class SimWorld final : public World, private sim::HostListener {
 public:
  // The drill outlives the world. With `perturb`, the seed draws the order of simultaneous events.
  SimWorld(const Drill& drill, std::uint64_t seed, bool perturb, OtherServers* servers = nullptr,
           OtherServers* programs = nullptr);

  faults::Scheduler& attach(faults::Targets& targets, WorldListener& listener) override;
  void shut_down() override;
  faults::Timeline& timeline() override { return timeline_; }
  bool step(std::int64_t limit_ns) override { return kernel_.step(limit_ns); }
  void run_until(std::int64_t time_ns) override { kernel_.run_until(time_ns); }
  void change_seed(std::uint64_t seed) override;
  HostHandle& host(const std::string& name) override { return hardware_.machine(name); }
  ProcessHandle& spawn(HostHandle& host, ProgramSpec spec) override;
  void route(std::uint32_t address, const HostHandle* host) override;
  void change_address(HostHandle& host) override;
  void tap_network(NetworkTap& tap) override { hardware_.network().set_tap(&tap); }
  FinalConsumer final_consumer(const HostHandle& /*host*/, Endpoint broker) override {
    return servers_ == nullptr ? nullptr : servers_->final_consumer(broker);
  }
  bool proxy_had_request(const std::string& name, std::int64_t until_ns) const override {
    return servers_ == nullptr || servers_->proxy_had_request(name, until_ns);
  }
  SharedStorage* shared_storage() override { return &hardware_.storage(); }
  std::vector<reports::DiskUse> disk_use() override;
  std::int64_t disk_commands(HostHandle& host, const std::string& volume) override;
  std::optional<reports::Traffic> traffic() override;
  void report(reports::RunResult& run) override;

  sim::Kernel& kernel() { return kernel_; }
  SimHardware& hardware() { return hardware_; }
  // Returns null gauges unless the process exists and is a broker that serves.
  BrokerGauges gauges_of(const ProcessHandle* process) const;
  // From now on the network, the disks and the perturbed schedule draw other numbers.
  void reseed(std::uint64_t branch);

 private:
  struct Spawned {
    Spawned(sim::SimProcess& its_process, ProgramSpec its_spec)
        : process(its_process), handle(its_process), spec(std::move(its_spec)) {}
    sim::SimProcess& process;
    faults::SimProcessHandle handle;
    ProgramSpec spec;
    std::optional<Context> tapped;
    BrokerGauges gauges;
  };

  bool is_replaced(const ProgramSpec& spec) const {
    return servers_ != nullptr &&
           (spec.client != nullptr ? asks_for_java(spec.client->wanted())
                                   : spec.proxy || !std::holds_alternative<Program>(spec.program));
  }
  Task<void> run(Spawned& spawned, Context& context);
  void power_lost(sim::Host& /*host*/) override {}
  void power_restored(sim::Host& host) override;
  void process_ended(sim::Host& host, sim::SimProcess& process) override;
  void out_of_memory(sim::Host& host, sim::SimProcess& victim) override;

  // Order matters: what is declared first outlives what follows.
  const Drill& drill_;
  OtherServers* servers_;  // Null if the servers are Drydock's own.
  OtherServers* programs_;
  Behaviour behaviour_;
  sim::Kernel kernel_;
  faults::SimTimeline timeline_{kernel_};
  SimObjectStore objects_{kernel_, drill_.object_store};
  AgedStores aged_;
  std::map<ProcessId, Spawned> spawned_;
  SimProbes probes_;
  WorldListener* listener_ = nullptr;  // Null after `shut_down`.
  std::optional<faults::SimInjector> injector_;
  SimHardware hardware_;
};

}  // namespace drydock::scenarios
