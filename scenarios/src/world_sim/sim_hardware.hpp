// The simulated hosts, disks and network of a drill, and what faults do to them.
#pragma once

#include <list>
#include <map>
#include <set>

#include "faults/on_sim/hardware.hpp"
#include "scenarios/src/world_sim/sim_storage.hpp"
#include "sim/net/network.hpp"

namespace drydock::scenarios {

class SimHardware final : public faults::Hardware {
 public:
  SimHardware(sim::Kernel& kernel, const Drill& drill);

  SimMachine& machine(const std::string& name) const;
  const std::vector<std::unique_ptr<SimMachine>>& machines() const { return machines_; }
  SimStorage& storage() { return storage_; }
  sim::SimNetwork& network() { return network_; }
  // Makes a process with the host's network and files, and does not start it.
  sim::SimProcess& spawn(SimMachine& on, const std::string& name);
  void reseed(std::uint64_t branch);
  void on_destroyed(std::function<void(SimMachine&)> call) { on_destroyed_ = std::move(call); }

  sim::Host& host(const std::string& name) override { return *machine(name).host; }
  void destroy(const std::string& host) override;
  bool destroyed(const std::string& host) const override { return machine(host).lost; }
  sim::SimDisk* disk(const std::string& host) override;
  sim::SimDisk* shared_disk(const std::string& name) override { return &storage_.disk(name); }
  std::vector<sim::CommandSet::Range> bytes_of(const std::string& host, const sim::SimDisk& disk,
                                               const faults::DiskRange& range) override;
  bool fill(const std::string& host, std::size_t fault, std::int32_t used_percent) override;
  void empty(const std::string& host, std::size_t fault) override;
  bool lock_directory(const std::string& host, std::size_t fault, const std::string& path) override;
  void unlock_directory(const std::string& host, std::size_t fault) override;
  sim::FileSystemDelays& delays(const std::string& host, const sim::SimDisk& disk) override {
    return *machine(host).files->delays(disk);
  }
  void write_early(const std::string& host, std::span<const faults::EarlyStep> steps) override;
  bool abort_journal(const std::string& host) override;
  void wipe(const std::string& host) override;

  // sim_links.cpp
  faults::Undo cut(const faults::Sides& sides, std::vector<std::uint16_t> ports) override;
  faults::Undo degrade(const faults::Sides& sides, const faults::LinkTrouble& trouble) override;
  void reset_connections(const faults::Sides& sides) override;
  faults::Meter segments(const faults::Sides& sides, bool dropped) override;

 private:
  using HostPair = std::pair<HostId, HostId>;  // From, to.
  struct Degradation {
    std::set<HostPair> links;
    faults::LinkTrouble trouble;
  };

  void set_link(const LinkSpec& spec);
  // The hosts of both sides.
  std::pair<std::vector<HostId>, std::vector<HostId>> hosts_of(const faults::Sides& sides);
  std::set<HostPair> links_of(const faults::Sides& sides);
  // Makes the links what the faults that are active now ask for.
  void apply_degradations();

  // Order matters: what is declared first outlives what follows.
  sim::SimNetwork network_;
  SimStorage storage_;
  std::vector<std::unique_ptr<SimMachine>> machines_;
  std::function<void(SimMachine&)> on_destroyed_;
  std::list<Degradation> degradations_;
  std::map<HostPair, sim::LinkProfile> sound_links_;  // As they were before any of those.
};

}  // namespace drydock::scenarios
