// RocketMQ's DLedger mode behind the Replication interface. docs/reference/dledger.md describes it.
//
// The brokers of a group are the members of a Raft group, and the CommitLog is their Raft log
// (entry_log). This file makes the leader the master, and tells puts and dispatch what is
// committed.
#pragma once

#include "engine/raft/raft_node.hpp"
#include "engine/replication/dledger/entry_log.hpp"
#include "engine/replication/replication.hpp"

namespace drydock {

class DLedgerReplication final : public Replication,
                                 private LogEntries,
                                 private RaftListener,
                                 private FrameServer::Handler {
 public:
  DLedgerReplication(Context& context, const HaConfiguration& configuration, MessageStore& store);

  Result<void> start() override { return node_.start_with(recovered_); }
  void manage_role(const BrokerNames& names, RoleChanger& changer) override;
  Task<void> stop() override;
  BrokerRole role() const override { return role_; }
  Task<Result<void>> change_role(BrokerRole role, Epoch epoch,
                                 std::optional<Endpoint> master) override;
  void set_master(Endpoint /*master*/) override {}
  // Answers only when the entry is committed, or when this broker has lost its leadership.
  void submit(ReplicaRequest& request) override;
  PhysicalOffset confirm_offset() const override { return log_.committed_end(); }

 private:
  Task<Result<EntryExtent>> recover(Worker& worker) override;
  PhysicalOffset end() const override { return log_.end(); }
  Result<void> propose(std::span<const SharedBytes> records) override;
  Task<Result<void>> await_written() override { return log_.await_written(); }

  void apply(RaftIndex /*index*/, const SharedBytes& /*body*/) override {}
  void role_changed(RaftRole role, RaftTerm term) override;
  void acknowledged(const RaftPeer& follower, RaftIndex index) override;
  void message_refused() override { context_.observer.event(EventName::peer_refused, 0); }

  void handle(std::shared_ptr<ServerConnection> connection, RemotingCommand request,
              Semaphore::Permit slot) override;
  void connection_ended(ServerConnection& /*connection*/) override {}

  void committed();
  void answer_up_to(PhysicalOffset end, ReplicaAnswer answer);
  // Returns true if this broker is the leader and its queues have every entry of its log.
  bool may_serve() const;
  Task<void> follow_roles(RoleChanger& changer);
  bool has_bug(SeededBug bug) const { return store_.configuration().bugs.has(bug); }

  Context& context_;
  MessageStore& store_;
  RaftNodeOptions options_;
  RaftNames names_;
  EntryLog log_;
  RaftRecovered recovered_;
  BrokerRole role_ = BrokerRole::slave;
  bool leads_ = false;     // The broker has become the master since its last election.
  IntrusiveList waiting_;  // The submitted requests, in the order of the log.
  Event role_changed_;
  RaftNode node_;
  TaskScope tasks_;
};

}  // namespace drydock
