// The process that runs the broker on one host while that host holds the lock.
//
// It stands for two things. The file system's client in the kernel keeps the session alive. A
// wrapper such as flock(1) polls for the lock, starts the broker, and releases the lock when the
// broker has exited and its dirty pages are written. If the lock is lost, it kills the broker.
#pragma once

#include "scenarios/src/ha/shared_fs/file_service.hpp"

namespace drydock::scenarios {

class LockClient {
 public:
  using StartBroker = std::function<void(Node& broker)>;

  // Adds the process to the node table. `index` is the position in SharedFsSpec::clients.
  LockClient(Cluster& cluster, FileService& service, std::size_t index, Node& its_broker,
             StartBroker start_broker);
  LockClient(const LockClient&) = delete;
  LockClient& operator=(const LockClient&) = delete;

  // Returns true if the process holds the lock and can renew its session.
  bool keeps_lock() const;
  bool mounting() const { return mounting_; }

  Node& broker;
  Node& node;

 private:
  Task<void> run(Context& context);
  Task<void> keep_session(Context& context);
  void renew();
  Task<void> act(Worker& worker);
  Task<void> take_over(Worker& worker);
  bool mounted() const;

  FileService& service_;
  const SharedFsSpec& spec_;
  HostControl& control_;
  SeededBugs bugs_;
  std::size_t index_;
  StartBroker start_broker_;

  // Each incarnation resets the remaining members.
  SessionId session_ = kNoSession;
  bool locked_ = false;  // As far as this process knows.
  bool mounting_ = false;
  Duration next_renewal_;
  Duration next_attempt_;
};

}  // namespace drydock::scenarios
