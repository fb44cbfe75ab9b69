// faults/on_linux applies faults to real processes and sockets.
//
//   linux_injector   the scheduler of the Linux world, which adds partitions
//   linux_timeline   real time, and the count of events
//   private_network  the run's network namespace and its nftables rules
//   child_process    starts servers; system_tool runs tools
#pragma once

#include <map>

#include "faults/on_linux/private_network.hpp"
#include "faults/schedule/scheduler.hpp"

namespace drydock::faults {

class LinuxInjector final : public Scheduler {
 public:
  // Returns true for the faults that need neither the cluster nor a simulated device.
  static bool offers(FaultKind kind);

  // Applies a fault of a host or its disk.
  using OnHost = std::function<Undo(const Hit& hit)>;

  // `addresses` has every host. `network` may be null if no plan has a partition.
  LinuxInjector(Timeline& timeline, Targets& targets,
                std::map<std::string, std::uint32_t> addresses, PrivateNetwork* network,
                OnHost on_host)
      : Scheduler(timeline, targets),
        addresses_(std::move(addresses)),
        network_(network),
        on_host_(std::move(on_host)) {}

 private:
  Undo begin_on(const Hit& hit) override { return on_host_(hit); }
  Undo begin_on_links(const Fault& fault, const Sides& sides) override;

  std::map<std::string, std::uint32_t> addresses_;
  PrivateNetwork* network_;
  OnHost on_host_;
};

}  // namespace drydock::faults
