// A simulated host with its disk and its files.
#pragma once

#include "scenarios/src/world/world.hpp"
#include "sim/disk/sim_disk.hpp"
#include "sim/fs/node_control.hpp"
#include "sim/host/processes.hpp"

namespace drydock::scenarios {

struct SimMachine final : HostHandle {
  // Makes the host, without disks. `index` is its position in Drill::hosts.
  SimMachine(sim::Kernel& kernel, const Drill& its_drill, std::size_t index);

  const HostSpec& spec() const override { return host_spec; }
  std::uint32_t number() const override { return host->id().value(); }
  std::uint32_t address() const override { return host->address(); }
  bool powered() const override { return host->powered(); }
  bool destroyed() const override { return lost; }
  void stay_silent_until(std::int64_t time_ns) override { host->stay_silent_until(time_ns); }
  void set_power(bool on) override { on ? host->restore_power() : host->lose_power(); }
  bool has_file(const std::string& path) const override;
  bool files_damaged() const override;
  std::string file_system() const override;
  std::optional<SpaceInfo> space(const std::string& volume) const override;
  bool expose_disk(const std::string& volume) override;
  void describe_to(StoreConfiguration& store) const override;

  // Returns true if the host is powered and has a disk of its own.
  bool has_files() const { return host->powered() && disk != nullptr; }
  // Returns the file system of a shared disk, or of its own if `volume` is empty. It may be null.
  sim::Mount* mount_of(const std::string& volume) const;
  void add_own_disk();
  void attach(const SharedDiskSpec& shared_spec, sim::SimDisk& shared_disk);

  const Drill& drill;
  const HostSpec& host_spec;
  std::unique_ptr<sim::SimDisk> disk;  // Its own.
  sim::SimDisk* shared = nullptr;      // Or one that others attach, too.
  std::unique_ptr<sim::Host> host;
  std::unique_ptr<sim::HostFiles> files;
  std::unique_ptr<sim::SimHostControl> control;  // Of a host that attaches a shared disk.
  std::unique_ptr<sim::SimProcesses> processes;  // Of a host with a node agent.
  CpuPrices prices;                              // Of its broker's work, where that takes time.
  bool lost = false;
  std::uint64_t boots = 1;
};

// Every host of a SimWorld is a SimMachine.
inline SimMachine& machine_of(HostHandle& host) { return static_cast<SimMachine&>(host); }

}  // namespace drydock::scenarios
