// Whether a disk of the store is too full to be written to, as in RocketMQ's RunningFlags. The
// retention service sets the flag, and the store reads it.
#pragma once

namespace drydock {

struct RunningFlags {
  // The disk of the CommitLog or of the ConsumeQueues is full. Sends are refused; dispatch goes on.
  bool disk_full = false;
};

}  // namespace drydock
