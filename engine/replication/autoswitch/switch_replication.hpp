// RocketMQ's Controller mode behind the Replication interface. docs/reference/controller.md
// describes it.
//
//   replicas_manager   gets an id and a role from the controller, through controller_client
//   switch_master      ships the log over one switch_link per slave, and owns the sync_state_set
//   switch_slave       truncates the log by its epochs, and appends what arrives
//   replica_files      the epochs and the identity on disk
//
// This file switches the store and the connections when the role changes. A broker starts as a
// slave without a master, and takes no sends until the controller has given it a role.
#pragma once

#include <memory>
#include <optional>

#include "engine/replication/autoswitch/replicas_manager.hpp"
#include "engine/replication/autoswitch/switch_slave.hpp"

namespace drydock {

class SwitchReplication final : public Replication {
 public:
  SwitchReplication(Context& context, HaConfiguration configuration, MessageStore& store);

  Task<Result<void>> load() override { return files_.load_epochs(); }
  Result<void> start() override { return {}; }
  void manage_role(const BrokerNames& names, RoleChanger& changer) override;
  bool take_request(const RemotingCommand& request) override;
  Task<void> stop() override;
  BrokerRole role() const override { return configuration_.role; }
  Task<Result<void>> change_role(BrokerRole role, Epoch epoch,
                                 std::optional<Endpoint> master) override;
  void set_master(Endpoint master) override { slave_.set_master(master); }
  void submit(ReplicaRequest& request) override;
  PhysicalOffset confirm_offset() const override;

 private:
  Task<void> stop_following();
  Task<void> stop_leading();
  Task<Result<void>> promote(std::int32_t epoch);
  Task<Result<void>> complete_log();
  Task<Result<void>> begin_epoch(std::int32_t epoch);
  Task<Result<void>> demote();

  Context& context_;
  HaConfiguration configuration_;
  MessageStore& store_;
  Worker& worker_;
  ReplicaFiles files_;
  SwitchSlave slave_;
  LinkWorkers link_workers_;
  std::unique_ptr<SwitchMaster> master_;  // Null while the broker is a slave.
  ReplicasManager manager_;
  std::optional<TaskScope> following_;
  std::optional<TaskScope> leading_;  // Reports the SyncStateSet of master_.
};

}  // namespace drydock
