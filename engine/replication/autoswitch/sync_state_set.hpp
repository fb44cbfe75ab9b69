// Pure: a master's view of the SyncStateSet, the replicas that the controller may elect.
//
// Only the controller changes the set. The master proposes a change, and until it has learned the
// outcome, it waits for every replica of both the current and the proposed set. A replica that the
// controller may elect therefore has every acknowledged message. `drop` breaks this rule.
// Source: AutoSwitchHAService.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>

#include "engine/types/events.hpp"
#include "engine/types/time.hpp"

namespace drydock {

using ReplicaIds = std::set<std::int64_t>;

class SyncStateSet {
 public:
  // If `ends_proposals` is true, the master waits for every replica that it has proposed since the
  // last change, and keeps proposing until the controller has raised the set's epoch. Otherwise it
  // remembers only its last proposal, as RocketMQ does.
  explicit SyncStateSet(bool ends_proposals) : ends_proposals_(ends_proposals) {}

  const ReplicaIds& members() const { return members_; }
  // Returns the members and the proposed replicas.
  const ReplicaIds& awaited() const { return awaited_; }
  std::int32_t epoch() const { return epoch_; }

  // Takes the controller's set. Returns false and changes nothing unless its epoch is newer.
  bool install(const ReplicaIds& members, std::int32_t epoch);

  // Records that a replica had the master's whole log at this time.
  void caught_up(std::int64_t id, MonotonicTime time);
  void propose_to_add(std::int64_t id);
  // Returns false if the replica is not a member.
  bool propose_to_remove(std::int64_t id);
  // Removes a member without the controller's consent, so the controller may still elect it. Each
  // `check` proposes the smaller set again until a newer one is installed.
  void drop(std::int64_t id);
  // Proposes to remove the members, other than `self`, that have not caught up for longer than
  // `limit`, and returns them. This replaces earlier proposals.
  std::map<std::int64_t, ExclusionReason> check(std::int64_t self, MonotonicTime now,
                                                Duration limit);

  // Returns the set to send to the controller, once for each time that a proposal was made.
  std::optional<ReplicaIds> take_proposal();

 private:
  bool ends_proposals_;
  std::int32_t epoch_ = 0;
  ReplicaIds members_;
  ReplicaIds awaited_;  // Always includes members_.
  ReplicaIds to_add_;
  ReplicaIds to_remove_;
  bool unsent_ = false;
  bool dropped_ = false;  // True if members_ is smaller than the controller's set of epoch_.
  std::map<std::int64_t, MonotonicTime> caught_up_;
};

}  // namespace drydock
