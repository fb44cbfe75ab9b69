// Pure: the decisions of one member of a DLedger group.
//
// The core has no clock, does no I/O and keeps no stored entry. Its driver calls `receive`, `tick`,
// `stored` or `append`, then acts on `take_output`, `committed` and `next_tick`.
//
// The driver must report the outcome of every request: either the peer's response or, after at
// most kRaftCallTimeout, `response_to(request, RaftCode::network_error)`. Requests and responses
// may be lost, reordered or duplicated, but a response must not outlive the core that asked.
//
// A message is withheld until all earlier changes to the log are stored. Whether "stored" means
// written or durable is decided by the storage.
//
// Sources: DLedgerLeaderElector, DLedgerEntryPusher, DLedgerServer and MemberState of DLedger
// 0.3.1.2; Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", 2014.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "engine/raft/raft_log.hpp"
#include "engine/types/behaviour.hpp"
#include "engine/types/random_stream.hpp"
#include "engine/types/result.hpp"
#include "engine/types/time.hpp"

namespace drydock {

inline constexpr Duration kRaftCallTimeout = Duration::s(3);
inline constexpr Duration kRaftPreferredLeaderInterval = Duration::s(1);

// Defects that tests switch on to show that their checks can fail.
enum class RaftBug : std::uint8_t {
  none,
  votes_twice,          // A member forgets whom it voted for.
  votes_for_stale_log,  // A vote does not depend on the candidate's log.
  compares_index_only,  // A follower reports a match for any entry whose index it has.
  sends_before_stored,  // Messages do not wait for the storage.
};

struct RaftCoreOptions {
  int members = 1;
  RaftMember self = 0;
  Behaviour behaviour;
  std::vector<RaftMember> preferred_leaders;
  Duration first_preferred_leader_check = kRaftPreferredLeaderInterval;
  RaftBug bug = RaftBug::none;
  // The member asks for no votes during this time. A drill chooses its first leader with it.
  Duration first_vote_delay = {};
};

// What a member finds in its storage at start, apart from the entries.
struct RaftRecovered {
  RaftVote vote;
  RaftIndex committed = -1;  // At most the last index of the log.
};

struct RaftOutput {
  struct RoleChange {
    RaftRole role;
    RaftTerm term;
  };
  std::vector<RoleChange> role_changes;
  // If a request carries an entry, only its index is set. The driver fills in the rest.
  std::vector<RaftMessage> messages;
};

class RaftCore {
 public:
  // The member starts as a candidate, and needs a tick at once.
  RaftCore(RaftCoreOptions options, RaftLog& log, RaftRecovered recovered, RandomStream random,
           MonotonicTime now);

  void tick(MonotonicTime now);
  void receive(MonotonicTime now, RaftMessage message);
  // Reports that all changes up to and including `write` are stored.
  void stored(MonotonicTime now, RaftWrite write);
  // Appends an entry for each body and returns the last index. Errors: read_only if this member is
  // not the leader; busy during a leadership transfer, or if too many entries are uncommitted.
  Result<RaftIndex> append(MonotonicTime now, std::span<const SharedBytes> bodies);

  RaftOutput take_output() { return std::exchange(output_, {}); }
  // Returns when `tick` is needed if no other input arrives.
  Deadline next_tick() const { return next_tick_; }

  RaftRole role() const { return role_; }
  RaftTerm term() const { return vote_.term; }
  RaftMember leader() const { return leader_; }
  // The committed index decreases only if a faithful switch has let the group lose an entry.
  RaftIndex committed() const { return committed_; }
  // Returns the last index that a member has acknowledged in this term. Only a leader knows it.
  RaftIndex matched(RaftMember member) const {
    return role_ == RaftRole::leader ? progress_[static_cast<std::size_t>(member)].matched : -1;
  }
  // Returns how many messages were refused because they claimed something impossible.
  std::int64_t refused() const { return refused_; }

 private:
  // One request to every peer, and the tally of the responses.
  struct Round {
    RaftCall call = RaftCall::vote;  // Either vote or heartbeat.
    std::int64_t id = 0;
    Deadline deadline;
    RaftTerm largest_term = -1;
    std::uint32_t answered = 0;  // One bit per member.
    int valid = 0;
    int accepted = 0;
    int not_ready = 0;
    int better_logs = 0;
    bool other_leader = false;
  };

  // What the leader knows about one member.
  struct Progress {
    RaftCall state = RaftCall::compare;  // Either compare, truncate or append.
    RaftIndex next = -1;                 // The entry that is sent next in this state.
    RaftIndex matched = -1;              // The member has acknowledged the log up to here.
    std::int64_t awaited = 0;            // The id of an unanswered compare or truncate, or 0.
    std::int64_t appending_since = 0;    // Responses to appends with a smaller id are obsolete.
    Deadline resume_at;                  // The end of the pause after an error.
    Deadline commit_at;                  // When an idle follower is sent the committed index.
    std::deque<Deadline> resend_at;      // For the unacknowledged entries before `next`, in order.
    Deadline quota_ends_at = {};         // The end of the second that `quota_bytes` belongs to.
    std::int64_t quota_bytes = 0;        // The bytes that count against the push quota.
    bool live = false;                   // The last heartbeat was answered.
  };

  struct Waiting {
    RaftMessage request;
    Deadline deadline;
  };

  struct Withheld {
    RaftWrite until;
    RaftMessage message;  // A message to this member itself acknowledges the leader's own entries.
  };

  // raft_core.cpp
  void advance();
  // Returns true if `time` has come. Otherwise it asks for a tick at that time.
  bool due(Deadline time);
  bool is_possible(const RaftMessage& message) const;
  void send(RaftMessage message);
  void release_messages();
  bool is_quorum(int count) const { return count > options_.members / 2; }
  RaftTerm last_term() const { return std::max(claimed_term_, log_.term_at(log_.last_index())); }
  void claim_term();
  bool elects_slowly() const { return options_.behaviour.has(ReleaseRule::dledger_elects_slowly); }
  std::optional<RaftVoteResult> compare_logs(const RaftMessage& request) const;
  Progress& progress_of(RaftMember member) { return progress_[static_cast<std::size_t>(member)]; }
  bool keeps_acknowledged_entries() const {
    return options_.behaviour.hardened(BehaviourSwitch::raft_acks_before_sync);
  }
  bool follows_term_rules() const {
    return options_.behaviour.hardened(BehaviourSwitch::raft_commits_earlier_terms);
  }
  bool commits_are_final() const { return keeps_acknowledged_entries() && follows_term_rules(); }

  // raft_election.cpp
  void maintain_role();
  Deadline loop_time(Deadline wanted) const;
  void campaign();
  void start_round(RaftCall call, Duration wait);
  void count_vote(const RaftMessage& response);
  void count_heartbeat(const RaftMessage& response);
  bool joins_round(const RaftMessage& response);
  bool round_is_decided() const;
  void finish_vote_round(const Round& round);
  void finish_heartbeat_round(const Round& round);
  RaftMessage answer_vote(const RaftMessage& request);
  RaftVoteResult decide_vote(const RaftMessage& request);
  RaftCode answer_heartbeat(const RaftMessage& request);
  Deadline draw_vote_time();
  void become_candidate(RaftTerm seen);
  void adopt_term_soon(RaftTerm seen);
  void become_leader();
  void change_role(RaftRole role, RaftTerm seen);

  // raft_transfer.cpp
  bool is_preferred(RaftMember member) const;
  bool is_taking_leadership() const;
  void check_preferred_leader();
  void schedule_preferred_leader_check();
  void handle_take_leadership(RaftMessage request);
  void continue_taking_leadership();
  void finish_taking_leadership(RaftCode code);

  // raft_replication.cpp
  void append_own(SharedBytes body);
  void acknowledge_own_log();
  void replicate(RaftMember member);
  // Counts the next entry against the push quota. Returns false if the entry has to wait.
  bool take_quota(Progress& progress);
  std::int64_t push(RaftMember member, RaftCall call, RaftIndex index);
  void handle_search_response(const RaftMessage& response);
  void handle_append_response(const RaftMessage& response);
  static void restart_compare(Progress& progress);
  void note_match(RaftMember member, RaftIndex index);
  void handle_push(RaftMessage request);
  void append_waiting_entries();
  RaftCode truncate_log(const RaftMessage& request);
  RaftCode put_from_leader(const RaftMessage& request);
  void follow_commit(const RaftMessage& request);
  bool is_from_leader(const RaftMessage& request) const;
  void answer_push(const RaftMessage& request, RaftCode code);

  RaftCoreOptions options_;
  RaftLog& log_;
  RandomStream random_;
  MonotonicTime now_;
  Deadline next_tick_;
  RaftOutput output_;
  std::int64_t last_id_ = 0;
  std::int64_t refused_ = 0;

  RaftWrite last_write_ = 0;
  RaftWrite stored_ = 0;
  std::deque<Withheld> withheld_;

  RaftVote vote_;
  RaftIndex committed_;
  RaftRole role_ = RaftRole::candidate;
  RaftMember leader_ = kNoMember;

  // DLedger has one thread for all roles. It is blocked during a round, and otherwise runs every
  // 10 ms from `loop_at_` on.
  std::optional<Round> round_;
  Deadline loop_at_;
  Deadline vote_at_;             // When a candidate starts its next round.
  Deadline heartbeat_at_;        // When a leader starts its next round.
  Deadline step_down_at_;        // From then on, a leader steps down after a failed round.
  Deadline leader_lost_at_;      // When a follower becomes a candidate.
  RaftTerm largest_term_ = -1;   // The largest term that this member has heard of.
  bool raise_term_now_ = false;  // The loop raises the term without starting a round.
  RaftTerm claimed_term_ = -1;   // See ReleaseRule::dledger_claims_current_term. It is not stored.
  MonotonicTime vote_began_;
  Duration vote_cost_;  // The length of the last round of votes, if the release adds it to a pause.
  bool raise_term_for_vote_ = false;  // The next round of votes runs in a new term.

  std::vector<Progress> progress_;  // One per member, while this member is the leader.
  RaftIndex elected_at_index_ = -1;
  Deadline preferred_check_at_;
  std::int64_t transfer_id_ = 0;  // The id of the leader's unanswered transfer request, or 0.

  std::map<RaftIndex, Waiting> waiting_entries_;  // Appends that this member cannot store yet.
  std::optional<Waiting> take_request_;           // The leader's request to take over.
  RaftTerm take_term_ = -1;                       // The term to win for that request, or -1.
};

}  // namespace drydock
