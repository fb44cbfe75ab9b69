// The connection of one host to a disk.
#pragma once

#include "sim/disk/sim_disk.hpp"
#include "sim/host/host.hpp"

namespace drydock::sim {

// Returns the identifier of a host's controllers. It has the host's number, and fits into 64 bits.
inline HostIdentifier host_identifier_of(HostId host) {
  HostIdentifier identifier{0xd0};
  for (std::size_t i = 0; i < 3; ++i) {
    identifier[7 - i] = static_cast<std::uint8_t>(host.value() >> (8 * i));
  }
  return identifier;
}
inline HostIdentifier host_identifier_of(const Host& host) { return host_identifier_of(host.id()); }

// Commands of a host reach the disk by a path, and end with it: once the host has lost its power or
// the path is destroyed, no command calls back. The disk and the host outlive the path. A host may
// have several paths to one disk, and a disk paths to several hosts. For reservations a path is a
// controller, and the paths of one identifier are one host.
class DiskPath : public HostListener {
 public:
  DiskPath(SimDisk& disk, Host& host) : DiskPath(disk, host, host_identifier_of(host)) {}
  DiskPath(SimDisk& disk, Host& host, const HostIdentifier& identifier)
      : disk_(disk),
        host_(host),
        queue_(disk.queue_of(host.id())),
        controller_(disk.add_controller(identifier)) {
    host.add_listener(*this);
  }
  ~DiskPath() override {
    host_.remove_listener(*this);
    disk_.forget(*this);
  }
  DiskPath(const DiskPath&) = delete;
  DiskPath& operator=(const DiskPath&) = delete;

  SimDisk& disk() const { return disk_; }
  Host& host() const { return host_; }
  std::uint32_t host_id() const { return host_.id().value(); }
  BlockQueue& queue() const { return queue_; }
  std::uint32_t controller() const { return controller_; }

  void submit(std::unique_ptr<DiskCommand> command) { disk_.submit(std::move(command), *this); }
  // Completes the chosen commands of this path now, in their order, if the device is serving them
  // and no fault holds them. Returns false if there was none.
  bool complete_now(const std::function<bool(const DiskCommand&)>& chosen) {
    return disk_.complete_now(*this, chosen);
  }
  // The blocks are free: see BlockStore. Instant, unlike the command of a real device, and without
  // effect if the host may not write.
  void discard(std::int64_t block, std::int64_t count) { disk_.discard(*this, block, count); }

  void power_lost(Host&) override {
    // Before other hosts' commands take over the servers of this host's.
    if (disk_.options().placement == DiskPlacement::local) disk_.lose_power();
    disk_.host_lost(*this);
  }
  void panicked(Host&) override { disk_.host_lost(*this); }
  void power_restored(Host&) override {
    if (disk_.options().placement == DiskPlacement::local) disk_.restore_power();
  }
  void process_ended(Host&, SimProcess&) override {}

 private:
  SimDisk& disk_;
  Host& host_;
  BlockQueue& queue_;
  std::uint32_t controller_;
};

}  // namespace drydock::sim
