// RocketMQ's classic master/slave replication (DefaultHAService) behind the Replication interface.
//
// The protocol has no epochs and never truncates a slave's log. A role change is therefore safe
// only if the new master has the whole log of every broker that will follow it. To make that true
// for a planned swap, a master ships its remaining log before it becomes a slave.
#pragma once

#include <memory>
#include <optional>

#include "engine/replication/classic/ha_master.hpp"
#include "engine/replication/classic/ha_slave.hpp"
#include "engine/replication/replication.hpp"

namespace drydock {

class ClassicReplication final : public Replication {
 public:
  ClassicReplication(Context& context, HaConfiguration configuration, MessageStore& store);

  Result<void> start() override;
  Task<void> stop() override;
  BrokerRole role() const override { return configuration_.role; }
  Task<Result<void>> change_role(BrokerRole role, Epoch epoch,
                                 std::optional<Endpoint> master) override;
  void set_master(Endpoint master) override;
  void redirect(std::optional<Endpoint> master, bool at_once) override;
  bool is_connected_to(std::uint32_t host) const override;
  void set_live_brokers(std::int32_t count) override;
  std::int32_t copies_needed(std::int32_t least) override;
  void submit(ReplicaRequest& request) override;
  // Returns the end of the log, because this mode never takes bytes back.
  PhysicalOffset confirm_offset() const override { return store_.log_end(); }

 private:
  // Returns the replicas that are alive and in sync. While those are too few for a SYNC_MASTER in
  // slave-acting-master mode, the store refuses puts (CommitLog.asyncPutMessage).
  std::int32_t review_replicas();
  Result<void> start_master();
  void start_following();
  Task<void> stop_following();
  Task<Result<void>> promote();
  Task<Result<void>> demote();

  Context& context_;
  HaConfiguration configuration_;
  MessageStore& store_;
  std::int32_t live_brokers_ = 1;
  std::unique_ptr<HaMaster> master_;    // Null while the broker is a slave.
  std::unique_ptr<HaSlave> slave_;      // Created when first needed, then kept for its worker.
  std::optional<TaskScope> following_;  // Runs slave_ while the broker is a running slave.
};

}  // namespace drydock
