// The state that the controllers replicate: the members, the master and the SyncStateSet of each
// broker group. Pure. It changes only by applying committed log entries.
//
// Source: ReplicasInfoManager, BrokerReplicaInfo and SyncStateInfo.
#pragma once

#include <map>
#include <string>

#include "engine/controller/log_event.hpp"
#include "engine/controller/protocol.hpp"

namespace drydock {

struct ReplicaGroup {
  struct Member {
    std::string address;
    std::string check_code;
  };
  std::string cluster_name;
  std::string broker_name;
  std::map<std::int64_t, Member> members;  // By broker id.
  std::int64_t next_broker_id = 1;
  // Every election raises the master epoch, even one that finds no master. Such an election keeps
  // the SyncStateSet, so that only its members can be elected later.
  ReplicaInfo replicas;

  void apply(const ControllerEvent& event);
  std::map<std::int64_t, std::string> addresses() const;
};

class ReplicaTable {
 public:
  void apply(const ControllerEvent& event);
  // Returns null if no broker of that name has been given an id.
  const ReplicaGroup* find(const std::string& broker_name) const;
  const std::map<std::string, ReplicaGroup>& groups() const { return groups_; }

 private:
  std::map<std::string, ReplicaGroup> groups_;
};

}  // namespace drydock
