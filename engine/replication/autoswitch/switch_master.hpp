// The master's side of Controller mode: it accepts slaves, keeps the SyncStateSet and the confirm
// offset up to date, and answers the puts that wait for copies (AutoSwitchHAService).
#pragma once

#include <memory>
#include <vector>

#include "engine/replication/autoswitch/link_workers.hpp"
#include "engine/replication/autoswitch/replica_files.hpp"
#include "engine/replication/autoswitch/sync_state_set.hpp"
#include "engine/replication/replica_request.hpp"

namespace drydock {

class SwitchMaster {
 public:
  // `id` is this broker's id at the controller.
  SwitchMaster(Context& context, const HaConfiguration& configuration, MessageStore& store,
               const ReplicaFiles& files, LinkWorkers& workers, std::int64_t id);
  ~SwitchMaster();

  // Listens for slaves. Error: busy.
  Result<void> start();
  // Closes all connections. The puts that still wait are answered with timed_out.
  Task<void> stop();

  void submit(ReplicaRequest& request);
  // Returns the offset up to which consumers may read.
  PhysicalOffset confirm_offset() const;

  // Takes the controller's set, if its epoch is newer.
  void install(const ReplicaIds& members, std::int32_t epoch);
  // Lowers the confirm offset, which the first install() has set to the end of the log.
  void resume_at(PhysicalOffset confirmed);
  // Proposes to remove the members that lag.
  void check_members();
  // The event is set when `take_proposal` may have something to return.
  Event& proposed() { return proposed_; }
  std::optional<ReplicaIds> take_proposal() { return set_.take_proposal(); }
  const SyncStateSet& set() const { return set_; }

 private:
  class Link;

  Task<void> accept_slaves(std::unique_ptr<Listener> listener);
  Task<void> serve(std::unique_ptr<Stream> stream);
  bool removal_is_undone(std::int64_t id);
  Task<void> expire_requests();

  // Returns true if this broker, or a slave at another address, has the id.
  bool is_taken(std::int64_t id, std::uint32_t address) const;
  // `caught_up` is the time at which this log was no longer than what the slave has reported.
  void slave_reported(const Link& link, std::optional<MonotonicTime> caught_up);
  void exclusion_proposed(std::int64_t id, ExclusionReason reason);
  // Recomputes the confirm offset, and answers the puts that have enough copies or are overdue.
  void update();
  void update_confirm_offset();
  bool confirms_everything() const;
  bool has_copies(const ReplicaRequest& request) const;
  bool hardened(BehaviourSwitch which) const {
    return store_.configuration().behaviour.hardened(which);
  }
  bool has(SeededBug bug) const { return store_.configuration().bugs.has(bug); }

  Context& context_;
  const HaConfiguration& configuration_;
  MessageStore& store_;
  const ReplicaFiles& files_;
  LinkWorkers& workers_;
  std::int64_t id_;
  bool waits_for_set_;
  SyncStateSet set_;
  ReplicaIds ignored_;                         // Only a seeded bug stops waiting for a member.
  std::optional<MonotonicTime> last_removal_;  // When a member last disconnected.
  PhysicalOffset confirmed_;
  std::vector<Link*> links_;
  IntrusiveList requests_;  // In the order of their deadlines.
  Event asked_;
  Event proposed_;
  TaskScope scope_;
};

}  // namespace drydock
