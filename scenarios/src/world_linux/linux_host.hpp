// A host of a run on Linux, and the faults of hosts and disks.
#pragma once

#include <functional>
#include <future>
#include <memory>

#include "faults/on_linux/memory_group.hpp"
#include "faults/on_linux/private_network.hpp"
#include "faults/real_disk/faulty_disk.hpp"
#include "scenarios/src/world/world.hpp"

namespace drydock::scenarios {

// A host is an address and a directory, which is the root of all paths on that host. If the run has
// faulty disks, the host's disk is mounted there.
class LinuxHost final : public HostHandle {
 public:
  // What the faults of a host act on, besides its disk.
  struct Surroundings {
    World& world;
    WorldListener& listener;
    faults::PrivateNetwork* network;  // Null if the run has no network namespace.
    // Makes the kernel discard the process's connections when it ends.
    std::function<void(const ProcessHandle&)> abandon_connections;
  };

  LinuxHost(const HostSpec& spec, std::uint32_t number, std::uint32_t address, std::string root,
            std::unique_ptr<faults::FaultyDisk> disk, std::unique_ptr<faults::MemoryGroup> memory);

  const HostSpec& spec() const override { return spec_; }
  std::uint32_t number() const override { return number_; }
  std::uint32_t address() const override { return address_; }
  bool powered() const override { return power_ == Power::on; }
  void stay_silent_until(std::int64_t time_ns) override { silent_until_ns_ = time_ns; }
  bool destroyed() const override { return destroyed_; }
  bool has_file(const std::string& path) const override;
  bool files_damaged() const override { return damaged_; }
  std::string file_system() const override { return ""; }
  void describe_to(StoreConfiguration& /*store*/) const override {}

  const std::string& root() const { return root_; }
  faults::FaultyDisk* disk() { return disk_.get(); }
  // Returns the cgroup of the host's servers, or null if their memory is not limited.
  faults::MemoryGroup* memory() const { return memory_.get(); }
  int cgroup() const { return memory_ ? memory_->members() : -1; }
  // Returns true if a call to the host's file system may block. The event loop must not make one
  // then, because it is the event loop that ends a hang.
  bool files_may_block() const { return disk_ && (!powered() || disk_->stalls()); }
  // If the kernel has stopped the file system, returns the earliest time at which it can have done
  // so.
  std::optional<std::int64_t> files_stopped_ns() const;
  void add_process(ProcessHandle& process) { processes_.push_back(&process); }

  // Applies a fault of the host or its disk.
  faults::Undo apply(const faults::Hit& hit, const Surroundings& around);
  // Takes the next step of a crash or a boot, if it is due.
  void advance(const Surroundings& around);

 private:
  enum class Power : std::uint8_t {
    on,
    frozen,      // The processes and the disk are stopped.
    unmounting,  // The network is silent, the disk fails, and the processes are killed.
    off,
    mounting,
  };

  faults::Undo crash(faults::FaultKind kind, const Surroundings& around);
  faults::Undo begin_on_disk(const faults::Hit& hit);
  faults::Undo abort_journal(const faults::Hit& hit, const Surroundings& around);
  faults::Undo fill(const faults::Hit& hit, World& world);
  void remove_fillers(World& world);
  void power_off(const Surroundings& around);
  void power_on(const Surroundings& around);
  void reconnect_if_booted(std::int64_t now_ns);

  const HostSpec& spec_;
  std::uint32_t number_;
  std::uint32_t address_;
  std::string root_;
  std::unique_ptr<faults::MemoryGroup> memory_;
  std::unique_ptr<faults::FaultyDisk> disk_;
  std::vector<ProcessHandle*> processes_;
  Power power_ = Power::on;
  std::int64_t frozen_ns_ = 0;
  std::int64_t silent_until_ns_ = 0;
  std::optional<std::int64_t> first_error_ns_;  // The first disk.error since the last crash.
  int outages_ = 0;                             // The number of faults that keep the host off.
  bool destroyed_ = false;
  bool damaged_ = false;
  bool wiped_ = false;
  faults::Undo reconnect_;
  std::vector<std::string> fillers_;  // The files of each disk.fill that has ended.
  std::future<bool> disk_work_;       // The unmount or the mount, and whether it succeeded.
};

}  // namespace drydock::scenarios
