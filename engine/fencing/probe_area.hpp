// A prober's own I/O: the leases, and the proof that the data path works. All of it is direct, and
// done by a thread of its own: a disk that hangs holds that thread, and the prober goes on
// deciding.
#pragma once

#include <memory>
#include <string>

#include "engine/fencing/lease.hpp"
#include "engine/runtime/block_device.hpp"
#include "engine/runtime/context.hpp"

namespace drydock {

struct ProbePlace {
  std::int64_t offset_bytes = 0;  // On the device, of kProbeAreaBytes.
  // If those are the blocks of a file: its path while it is mounted. It was made with two leases.
  std::string pinned_file = {};
  std::string canary_file;              // On the file system of the store.
  std::string second_canary_file = {};  // On the broker's second disk, if it has one.
};

// Errors of every call: those of device and files; timed_out, and then it may still take effect,
// but before any later one.
class ProbeArea {
 public:
  ProbeArea(Context& context, std::unique_ptr<BlockDevice> device, ProbePlace place);

  // Error: not_found if the blocks of a pinned file hold no lease. They may be another file's by
  // now.
  Task<Result<Leases>> read(Deadline deadline);
  // Durable when it returns. A Master writes a pinned file by its path, which is safe wherever the
  // blocks are; the others look first, with the error of `read`.
  Task<Result<void>> write(Lease lease, Deadline deadline);
  // Writes the canary, commits the journal, and reads it back.
  Task<Result<void>> prove_data_path(Deadline deadline);
  // Waits for what was given up.
  Task<void> close();

 private:
  struct Job {
    Result<void> result;
    Event done;
  };
  Task<Result<void>> on_thread(Task<Result<void>> work, Deadline deadline);
  static Task<void> finish(Task<Result<void>> work, std::shared_ptr<Job> job, Mutex::Permit turn);
  Task<Result<void>> read_blocks();
  Task<Result<void>> write_canaries();
  Task<Result<void>> write_block(Lease lease);
  Task<Result<void>> write_file(std::string path, std::int64_t offset, SharedBytes block);

  Context& context_;
  std::unique_ptr<BlockDevice> device_;
  ProbePlace place_;
  Worker& worker_;
  Leases leases_;  // As read last.
  bool moved_ = false;
  Mutex turn_;
  TaskScope thread_;
};

}  // namespace drydock
