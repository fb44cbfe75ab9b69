// Runs programs with plain system calls on a disk image, and cuts its power.
#pragma once

#include <optional>

#include "faults/real_disk/faulty_disk.hpp"
#include "tests/linux_crashes/program.hpp"

namespace drydock::crash_states {

struct RealCrash {
  Cut cut;
  State state;
};

// One mounted image for each of `real_mounts`. Errors are thrown as std::runtime_error.
class RealDisks {
 public:
  // Returns what this machine lacks, or nothing.
  static std::optional<std::string> why_unavailable();
  // `folder` must be empty, and must outlive the object.
  explicit RealDisks(const std::string& folder);

  // Runs the first `calls` calls. The power then fails either during the last one, or during a
  // random mix of writeback and commits, which stands for the kernel's timers.
  RealCrash crash(const MountKind& mount, const Program& program, std::size_t calls,
                  RandomStream& random);

 private:
  std::string folder_;
  on_linux::OwnedDescriptor lifeline_;
  std::unique_ptr<faults::PrivateMounts> mounts_;
  std::map<std::string, std::unique_ptr<faults::FaultyDisk>> disks_;
};

}  // namespace drydock::crash_states
