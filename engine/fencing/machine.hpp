// Pure: the decisions of one prober. Results of steps come in, the next step goes out.
//
//   Shadow     nothing is mounted; it counts probes in which neither lease nor holder has moved
//   Promoting  from the first purge until the broker answers; any failure leads to Demoting
//   Master     it renews the lease
//   Demoting   it takes down whatever is there. A prober begins here
//
// Invariants: Master is reached only through every step of Promoting, and Shadow only through an
// unmount. So a node that was fenced registers again only when nothing of its old mount is left.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>

#include "engine/fencing/lease.hpp"
#include "engine/fencing/reachability.hpp"
#include "engine/fencing/transitions.hpp"
#include "engine/types/fence_steps.hpp"
#include "engine/types/seeded_bugs.hpp"
#include "engine/types/time.hpp"

namespace drydock {

// The same on both nodes, but for `self`.
struct FenceRules {
  FenceKey self;      // Cluster and node. Node 0 is the preferred one.
  Duration interval;  // Between two probes, or renewals.
  int misses = 0;
  int recovery_misses = 0;  // Instead, while the peer's key has the processing bit.
  Duration step_timeout;    // Of the steps of Promoting and Demoting.
  // For so long node 0 has to be back; if it then serves for less, twice as long as that wait or
  // that attempt took.
  std::optional<Duration> failback = std::nullopt;
  // The device awaits the commands of a preempted host instead of aborting them. Then a claim that
  // was not seen to complete may hold the reservation and have fenced nothing.
  bool claims_wait = false;
  // No command stays in the device for longer, so such a claim counts after this time. None: never.
  // It applies without `claims_wait` too, because a device only attempts to abort a command.
  std::optional<Duration> quiesce = std::nullopt;
  // A Master yields if only its peer has reached a name server for this long. None: never.
  std::optional<Duration> health = std::nullopt;
  SeededBugs bugs = {};
  bool watchdog = false;  // The broker is killed before its lease can expire; see watchdog.hpp.

  Duration window() const { return interval * misses; }
};

struct StepResult {
  StepOutcome outcome = StepOutcome::ok;
  MonotonicTime now = {};
  // Both are there after a probe that is ok; after a renewal, as far as it came.
  std::optional<FenceView> view = std::nullopt;
  Leases leases = {};
};

class FenceMachine {
 public:
  explicit FenceMachine(FenceRules rules) : rules_(rules), key_(rules.self) {}

  FenceStep step() const { return step_; }
  FenceState state() const { return state_of(step_); }
  // The key that the node is to have after the step.
  FenceKey key() const;
  // The holder that was judged to have failed, which may be this node; none if nobody held.
  std::optional<FenceKey> victim() const { return victim_; }
  // How long the step may take.
  Duration patience() const;
  // Between mark and unmark: the lease is to be written every interval.
  bool recovering() const { return step_ > FenceStep::mark && step_ <= FenceStep::unmark; }
  // Of a Shadow: it would take over, but the holder's claim may have fenced nothing. See
  // FenceRules.
  bool in_doubt() const { return doubted_since_ && misses_ >= rules_.misses; }
  // Whether a Master has lost the disk.
  bool is_fenced(const FenceView& view, const Leases& leases) const;

  // With health checks, the prober records each round of requests to the name servers here.
  Reachability& network() { return network_; }
  // Goes on to the next step.
  FenceFinding take(const StepResult& result);
  // What to write; each has a higher version.
  Lease next_lease(LeaseState state) {
    return {key_, ++version_, state, network_.latest_round_failed()};
  }
  // The same for `release`; none if the node has nothing to release.
  std::optional<Lease> last_lease(const FenceView& view, const Leases& leases);

 private:
  // For a failback.
  struct Yielded {
    MonotonicTime at;
    std::int64_t peer_renewals;  // Probes since that saw one.
  };

  FenceFinding judge_probe(const FenceView& view, const Leases& leases, MonotonicTime now);
  FenceFinding judge_renewal(const StepResult& result);
  void count_miss(const FenceView& view, const Leases& leases);
  bool is_vacant(const FenceView& view, const Leases& leases, MonotonicTime now) const;
  void judge_failback(MonotonicTime now);
  bool is_unconfirmed(const FenceView& view, const Leases& leases) const;
  // Call it when the peer's key has changed.
  bool is_wanted_back(MonotonicTime now);
  bool is_fit_to_serve(MonotonicTime now) const;
  bool is_cut_off(MonotonicTime now) const;
  // This node has written a lease with the key that holds: that claim was confirmed.
  bool has_tenure(const FenceView& view, const Leases& leases) const;
  FenceStep with_seeded_bugs(FenceStep next, StepOutcome outcome) const;
  bool preferred() const { return rules_.self.node == 0; }
  const std::optional<Lease>& own(const Leases& leases) const {
    return leases.at(rules_.self.node);
  }
  const std::optional<Lease>& peers(const Leases& leases) const {
    return leases.at(1 - rules_.self.node);
  }

  FenceRules rules_;
  FenceStep step_ = kFirstStep;
  FenceKey key_;  // Plain.
  std::optional<FenceKey> victim_;
  std::uint64_t version_ = 0;
  Reachability network_{rules_.interval, rules_.health.value_or(Duration())};

  // Of a Shadow.
  std::optional<int> misses_;  // None before its first probe.
  std::optional<FenceKey> holder_;
  std::pair<std::uint32_t, std::uint64_t> newest_;  // Incarnation and version of the peer's lease.
  std::optional<MonotonicTime> doubted_since_;
  std::optional<Yielded> yielded_;
  bool offers_ = false;  // Its latest probe found a request for an offer, and it can make one.

  // Of a Master.
  MonotonicTime renewed_;
  std::optional<FenceKey> peer_;
  MonotonicTime peer_moved_;
  std::optional<MonotonicTime> peer_back_;
  std::optional<Duration> failback_ = rules_.failback;  // Longer after one that has failed.
};

}  // namespace drydock
