// What the kernel of one host keeps for all its traced programs. A reboot discards it.
#pragma once

#include <sys/types.h>

#include <map>
#include <memory>
#include <string>

#include "sim/fs/range_locks.hpp"
#include "sim/traced/errors.hpp"

namespace drydock::sim::traced {

class MemoryObject;
class Pipe;
class UnixSocket;
struct Process;

// A segment of System V shared memory. Source: shmget(2).
struct Segment {
  int id = 0;
  key_t key = 0;
  Word bytes = 0;
  int creator = 0;
  bool removed = false;  // It ends when its last attachment does.
  std::shared_ptr<MemoryObject> memory;
};

struct HostTables {
  // Returns null if no process has the id. A process that has ended keeps its id until it is
  // reaped.
  Process* process(int id) const {
    const auto found = processes.find(id);
    return found == processes.end() ? nullptr : found->second;
  }

  std::map<int, Process*> processes;
  std::uint64_t futex_waits = 0;  // Orders the waiters of different processes.
  ino_t last_inode = 0;           // Numbers the files that lie on no disk.

  // The key of these two is an inode's Paths::identity_of, or a socket's abstract name.
  std::map<std::string, std::weak_ptr<UnixSocket>> sockets;
  std::map<std::string, std::weak_ptr<Pipe>> fifos;
  std::map<std::string, std::shared_ptr<MemoryObject>> memory_files;  // By their path in /dev/shm.
  std::map<int, std::shared_ptr<Segment>> segments;
  int last_segment = 0;
  // The locks of real files and devices, by their path.
  std::map<std::string, std::shared_ptr<RangeLocks>> locks;
};

}  // namespace drydock::sim::traced
