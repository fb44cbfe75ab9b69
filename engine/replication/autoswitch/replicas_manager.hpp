// A broker's dealings with its controller (RocketMQ's ReplicasManager).
//
// It first gets a broker id, which it keeps in a file, and registers. If the group has no master,
// it asks for an election. From then on it sends heartbeats and polls for the group's master, and
// the controller also notifies it of each election. A master reports changes of the SyncStateSet.
//
// A master that cannot reach the controller stays a master. Only its slaves, which stop
// acknowledging, and the name servers, which compare epochs, limit what it can still do.
#pragma once

#include "engine/replication/autoswitch/controller_client.hpp"
#include "engine/replication/autoswitch/switch_master.hpp"
#include "engine/replication/replication.hpp"

namespace drydock {

class ReplicasManager {
 public:
  ReplicasManager(Context& context, const ControlledConfiguration& configuration,
                  const MessageStore& store, ReplicaFiles& files, const Replication& replication);

  void start(BrokerNames names, RoleChanger& changer);
  Task<void> stop();
  // Takes the controller's notification of an election.
  void notified(const RemotingCommand& command);
  // Starts the master's tasks in `scope`. Call `resign` after they have ended.
  void lead(SwitchMaster& master, TaskScope& scope);
  void resign() { master_ = nullptr; }

  // Returns the id that the controller has assigned, or 0 before the registration.
  std::int64_t id() const { return id_; }
  // During a role change, these describe the election that has caused it.
  const ReplicaInfo& announced() const { return announced_; }
  bool keeps_master() const;

 private:
  Task<void> run();
  Task<void> poll();
  // Asks the controllers until they name a leader. Returns false if it is cancelled.
  Task<bool> await_leader();
  // These return false if they have to be repeated.
  Task<bool> enrol();
  Task<bool> claim_id();
  Task<bool> register_broker();
  Task<void> request_election();
  // Takes the role that `info` gives this broker, if its epoch is new.
  Task<void> take(ReplicaInfo info);
  Task<void> check_members(SwitchMaster& master);
  Task<void> report_proposals(SwitchMaster& master);

  ControllerRequest request(RequestCode code) const;
  ControllerRequest heartbeat() const;
  // Returns true if `info` would make this broker continue an epoch of an earlier incarnation.
  bool resumes_epoch(const ReplicaInfo& info) const;

  Context& context_;
  const ControlledConfiguration& configuration_;
  const MessageStore& store_;
  ReplicaFiles& files_;
  const Replication& replication_;
  ControllerClient controllers_;
  BrokerNames names_;
  RoleChanger* changer_ = nullptr;
  SwitchMaster* master_ = nullptr;
  std::int64_t id_ = 0;
  ReplicaInfo current_;  // The election by which the broker has its present role.
  ReplicaInfo announced_;
  Mutex changing_;
  TaskScope tasks_;
};

}  // namespace drydock
