// faults/real_disk gives real programs a disk that can hang, fail or lose power. The page cache and
// the file system are the kernel's.
//
//   faulty_disk         ext4 or XFS, on a
//   loop_device         whose backing file is served by the
//   disk_server         from a
//   disk_image          which is a file without a name.
//   file_system_layout  finds the blocks that a fault concerns
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "faults/real_disk/disk_server.hpp"
#include "faults/real_disk/loop_device.hpp"
#include "faults/schedule/targets.hpp"

namespace drydock::faults {

struct FaultyDiskOptions {
  sim::DiskProfile profile;
  sim::BlockThrottle throttle = {};
  bool remote = false;  // A remote disk keeps its power when its host loses it.
  std::int64_t bytes = 0;
  bool xfs = false;                // Otherwise the file system is ext4.
  std::int64_t journal_bytes = 0;  // If it is 0, mkfs chooses the size.
  std::string mount_options = {};
  std::int64_t dirty_bytes = 0;  // If it is 0, only the machine's own limit applies.
  std::int64_t read_ahead_bytes = 128 << 10;
};

// Returns what this machine lacks for such a disk, with a remedy, or nothing.
std::optional<std::string> why_no_faulty_disk(const FaultyDiskOptions& options);

// Creates a file without a name in the directory. The result is invalid if that fails.
on_linux::OwnedDescriptor create_image(const std::string& directory);

// Moves the calling thread into a new mount namespace, which the kernel removes with its last
// process. While the object exists, the directory `nodes` is a tmpfs that can hold device nodes.
class PrivateMounts {
 public:
  explicit PrivateMounts(std::string nodes);
  ~PrivateMounts();
  PrivateMounts(const PrivateMounts&) = delete;
  PrivateMounts& operator=(const PrivateMounts&) = delete;

  const std::string& nodes() const { return nodes_; }

 private:
  std::string nodes_;
};

// Create all disks, then the PrivateMounts, and then attach the disks. A crash of the host is
// `crash`, `disconnect`, `unmount` and `mount`. The last two can block, and another thread may call
// them. Errors are thrown as std::runtime_error.
class FaultyDisk {
 public:
  // Creates and formats an image in the directory `images`.
  FaultyDisk(FaultyDiskOptions options, const std::string& images, std::uint64_t seed,
             int lifeline);
  ~FaultyDisk();
  FaultyDisk(const FaultyDisk&) = delete;
  FaultyDisk& operator=(const FaultyDisk&) = delete;

  // Mounts the disk at `point`. See LoopDevice for `registry`.
  void attach(const PrivateMounts& mounts, std::string point, const std::string& registry);

  // Applies disk.hang, disk.slow, disk.error or disk.flush-lie to `ranges`, or to the whole disk.
  Undo begin(const Hit& hit, std::span<const ByteRange> ranges);
  // Makes all writes of the journal fail. `id` is the index of the fault.
  Undo fail_journal(std::size_t id);
  // Returns true while the disk hangs or is slow.
  bool stalls() const { return !stalls_.empty(); }
  bool remote() const { return options_.remote; }
  sim::IoCounters io() const { return loop_->io(); }
  // Throws if the image has failed. Its errors must not be taken for those of a fault.
  void check() const;

  // From now on, no request completes.
  void crash(bool power_lost);
  // From now on, every request fails. That releases the processes which wait for the disk.
  void disconnect();
  // Waits until no file is open, and drops the page cache.
  void unmount();
  // Makes a new file system. The disk must not be mounted.
  void format();
  // Returns false if the kernel refuses the file system.
  bool mount();

 private:
  FaultyDiskOptions options_;
  on_linux::OwnedDescriptor image_;
  std::string node_;
  std::string point_;
  std::unique_ptr<LoopDevice> loop_;
  std::unique_ptr<DiskServer> server_;
  std::set<std::size_t> stalls_;
};

}  // namespace drydock::faults
