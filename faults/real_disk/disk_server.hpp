// A process that serves a disk image as one FUSE file, and delays, holds or fails its requests.
#pragma once

#include <cstdint>
#include <mutex>
#include <span>
#include <thread>

#include "engine/linux/descriptor.hpp"
#include "faults/plan/fault.hpp"
#include "faults/real_disk/file_system_layout.hpp"
#include "sim/disk/block_queue.hpp"
#include "sim/disk/disk_profile.hpp"

namespace drydock::faults {

struct DiskOrder {
  enum class Step : std::uint8_t {
    begin_fault,
    end_fault,
    // These two decide what survives, and then hold every request. Only the first loses the cache.
    lose_power,
    lose_host,
    fail,   // Every request fails without effect, also those that are held.
    serve,  // The disk works again. Faults that have not ended still apply.
  };
  Step step = Step::serve;
  // The other members describe a fault; see DiskTrouble.
  std::size_t id = 0;
  FaultKind kind = FaultKind::count_;
  DiskPart part = DiskPart::all;
  int error = 0;  // An errno value.
  std::int64_t factor = 1;
  std::int64_t times = 0;
};

// A thread that waits for a hung disk cannot be killed. So the server is a process of its own, and
// its parent is a thread that only sleeps. SIGKILL always ends that thread, the kernel then kills
// the server, and all requests fail.
//
// The server must not be in the mount namespace that has the disk's file system. As its last
// member, it would wait for its own answers during the unmount.
class DiskServer {
 public:
  // A request takes at least the profile's median time, within its rates and the throttle's.
  // The server keeps the descriptor `lifeline` open. Throws std::system_error.
  DiskServer(int image, const sim::DiskProfile& profile, const sim::BlockThrottle& throttle,
             std::uint64_t seed, int lifeline);
  ~DiskServer();
  DiskServer(const DiskServer&) = delete;
  DiskServer& operator=(const DiskServer&) = delete;

  // Opens the served file. It is in no directory.
  on_linux::OwnedDescriptor open() const;
  // Returns when the order has taken effect. `ranges` limit a fault to these bytes. Any thread may
  // call this. It has no effect if the server has ended.
  void order(const DiskOrder& order, std::span<const ByteRange> ranges = {});
  // Returns true if the server has ended, because it could not use the image.
  bool ended() const;

 private:
  on_linux::OwnedDescriptor mount_;
  on_linux::OwnedDescriptor orders_;
  std::mutex ordering_;
  std::jthread parent_;
};

}  // namespace drydock::faults
