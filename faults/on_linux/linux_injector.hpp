// faults/on_linux applies faults to real processes and sockets.
//
//   linux_injector   the scheduler of the Linux world, which adds partitions
//   linux_timeline   real time, and the count of events
//   private_network  the run's network namespace and its nftables rules
//   child_process    starts servers and tools
#pragma once

#include <map>

#include "faults/on_linux/private_network.hpp"
#include "faults/schedule/scheduler.hpp"

namespace drydock::faults {

class LinuxInjector final : public Scheduler {
 public:
  // Returns true for the faults that need neither the cluster nor a simulated device.
  static bool offers(FaultKind kind);

  // Ends the processes of a host for good. Returns false if the host was destroyed before.
  using Destroy = std::function<bool(const std::string& host)>;

  // `addresses` has every host. `network` may be null if no plan has a partition.
  LinuxInjector(Timeline& timeline, Targets& targets,
                std::map<std::string, std::uint32_t> addresses, PrivateNetwork* network,
                Destroy destroy)
      : Scheduler(timeline, targets),
        addresses_(std::move(addresses)),
        network_(network),
        destroy_(std::move(destroy)) {}

 private:
  // Applies host.destroy. Other faults of hosts and disks are refused before a run starts.
  Undo begin_on(const Hit& hit) override;
  Undo begin_on_links(const Fault& fault, const Sides& sides) override;

  std::map<std::string, std::uint32_t> addresses_;
  PrivateNetwork* network_;
  Destroy destroy_;
};

}  // namespace drydock::faults
