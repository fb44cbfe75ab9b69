// The simulated hosts, disks and links, as faults need them.
#pragma once

#include <span>

#include "faults/schedule/targets.hpp"
#include "sim/disk/sim_disk.hpp"
#include "sim/fs/delays.hpp"
#include "sim/host/host.hpp"

namespace drydock::faults {

class Hardware {
 public:
  virtual ~Hardware() = default;

  virtual sim::Host& host(const std::string& name) = 0;
  // Marks a host and its own disk as permanently lost, even if it is already powered off.
  virtual void destroy(const std::string& host) = 0;
  virtual bool destroyed(const std::string& host) const = 0;

  // Returns the disk of a host, or null if it has none or has lost it.
  virtual sim::SimDisk* disk(const std::string& host) = 0;
  virtual sim::SimDisk* shared_disk(const std::string& name) = 0;
  // Returns the bytes of the disk that a range covers now. The list may be empty.
  virtual std::vector<sim::CommandSet::Range> bytes_of(const std::string& host,
                                                       const sim::SimDisk& disk,
                                                       const DiskRange& range) = 0;

  // Starts a program that fills the file system of a powered host to `used_percent`. Returns false
  // if it is that full already. `empty` frees the space again, given the same `fault`.
  virtual bool fill(const std::string& host, std::size_t fault, std::int32_t used_percent) = 0;
  virtual void empty(const std::string& host, std::size_t fault) = 0;
  // Locks a directory until `unlock_directory` is called with the same `fault`. Returns false if
  // the directory does not exist or the host is powered off.
  virtual bool lock_directory(const std::string& host, std::size_t fault,
                              const std::string& path) = 0;
  virtual void unlock_directory(const std::string& host, std::size_t fault) = 0;
  // Returns the delays of the file system on one of the host's disks.
  virtual sim::FileSystemDelays& delays(const std::string& host, const sim::SimDisk& disk) = 0;
  // Takes the steps on every file system that a powered host has mounted.
  virtual void write_early(const std::string& host, std::span<const EarlyStep> steps) = 0;
  // Returns false if the file system is not mounted, or has stopped already.
  virtual bool abort_journal(const std::string& host) = 0;
  // Makes a new file system on the disk of a host that is powered off.
  virtual void wipe(const std::string& host) = 0;

  // Drops the traffic of connections to these ports, or all traffic if there are none.
  virtual Undo cut(const Sides& sides, std::vector<std::uint16_t> ports) = 0;
  // Makes links worse, in addition to what other faults do to them.
  virtual Undo degrade(const Sides& sides, const LinkTrouble& trouble) = 0;
  virtual void reset_connections(const Sides& sides) = 0;
  // Returns a meter of the segments that these links have dropped in a cut, or have carried.
  virtual Meter segments(const Sides& sides, bool dropped) = 0;
};

}  // namespace drydock::faults
