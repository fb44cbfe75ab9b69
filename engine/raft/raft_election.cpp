// Pure: roles, votes and heartbeats. Source: DLedgerLeaderElector.
#include <algorithm>
#include <bit>

#include "engine/raft/raft_core.hpp"
#include "engine/types/present.hpp"

namespace drydock {

namespace {

constexpr Duration kRoleLoopPeriod = Duration::ms(10);
constexpr Duration kHeartbeatInterval = Duration::s(2);      // heartBeatTimeIntervalMs
constexpr Duration kLeaderTimeout = kHeartbeatInterval * 3;  // maxHeartBeatLeak
constexpr Duration kVoteWaitMin = Duration::s(2);
constexpr std::int64_t kVoteIntervalMsMin = 300;   // minVoteIntervalMs
constexpr std::int64_t kVoteIntervalMsMax = 1000;  // maxVoteIntervalMs
constexpr std::int64_t kTakeIntervalMsMin = 30;    // minTakeLeadershipVoteIntervalMs
constexpr std::int64_t kTakeIntervalMsMax = 100;   // maxTakeLeadershipVoteIntervalMs

// DLedger acts when the elapsed whole milliseconds exceed an interval.
constexpr Duration exceeding(Duration interval) { return interval + Duration::ms(1); }

}  // namespace

void RaftCore::maintain_role() {
  for (;;) {
    if (round_) {
      if (!round_is_decided() && !due(present(round_).deadline)) return;
      const Round round = present(round_);
      round_.reset();
      if (round.call == RaftCall::vote) {
        finish_vote_round(round);
      } else {
        finish_heartbeat_round(round);
      }
    } else if (role_ == RaftRole::leader) {
      if (!due(loop_time(heartbeat_at_))) return;
      heartbeat_at_ = now_ + exceeding(kHeartbeatInterval);
      start_round(RaftCall::heartbeat, kHeartbeatInterval);
      present(round_).accepted = 1;
    } else if (role_ == RaftRole::follower) {
      if (!due(loop_time(leader_lost_at_))) return;
      become_candidate(vote_.term);
    } else {
      if (!due(raise_term_now_ ? loop_at_ : loop_time(vote_at_))) return;
      campaign();
    }
    loop_at_ = now_ + kRoleLoopPeriod;
  }
}

// Returns the first run of DLedger's loop that is not before `wanted`.
Deadline RaftCore::loop_time(Deadline wanted) const {
  if (wanted <= loop_at_) return loop_at_;
  const std::int64_t runs = (wanted - loop_at_ - Duration::ns(1)) / kRoleLoopPeriod + 1;
  return loop_at_ + kRoleLoopPeriod * runs;
}

void RaftCore::campaign() {
  if (raise_term_for_vote_ || raise_term_now_) {
    vote_ = {.term = std::max(largest_term_, vote_.term + 1)};
    last_write_ = log_.save_vote(vote_);
    raise_term_for_vote_ = false;
  }
  if (std::exchange(raise_term_now_, false)) {
    vote_at_ = draw_vote_time();
    return;
  }
  // The member's own vote comes first, so that the requests wait until it is stored.
  const RaftMessage own_request{.call = RaftCall::vote,
                                .peer = options_.self,
                                .term = vote_.term,
                                .last_index = log_.last_index(),
                                .last_term = last_term()};
  RaftMessage own_vote = answer_vote(own_request);
  const std::int64_t extra_ms = random_.between(0, kVoteIntervalMsMax - 1);
  vote_began_ = now_;
  start_round(RaftCall::vote,
              (elects_slowly() ? Duration::s(3) : kVoteWaitMin) + Duration::ms(extra_ms));
  present(round_).answered = 0;
  present(round_).largest_term =
      last_term();  // It exceeds the current term if the term file was lost.
  own_vote.id = present(round_).id;
  count_vote(own_vote);
}

void RaftCore::start_round(RaftCall call, Duration wait) {
  round_ = Round{
      .call = call, .id = ++last_id_, .deadline = now_ + wait, .answered = 1U << options_.self};
  for (RaftMember member = 0; member < options_.members; ++member) {
    if (member == options_.self) continue;
    send({.call = call,
          .peer = member,
          .id = present(round_).id,
          .term = vote_.term,
          .last_index = log_.last_index(),
          .last_term = last_term()});
  }
}

// Returns true if this is the first response of its sender to the open round.
bool RaftCore::joins_round(const RaftMessage& response) {
  const std::uint32_t bit = 1U << response.peer;
  if (!round_ || round_->id != response.id || (round_->answered & bit) != 0) return false;
  round_->answered |= bit;
  return true;
}

void RaftCore::count_vote(const RaftMessage& response) {
  if (!joins_round(response) || response.vote == RaftVoteResult::unknown) return;
  Round& round = present(round_);
  ++round.valid;
  switch (response.vote) {
    case RaftVoteResult::accept: ++round.accepted; break;
    case RaftVoteResult::already_has_leader: round.other_leader = true; break;
    case RaftVoteResult::term_not_ready: ++round.not_ready; break;
    case RaftVoteResult::expired_log_term:
    case RaftVoteResult::shorter_log: ++round.better_logs; break;
    case RaftVoteResult::term_smaller_than_log:
    case RaftVoteResult::expired_vote_term:
      round.largest_term = std::max(round.largest_term, response.term);
      break;
    default: break;
  }
}

void RaftCore::count_heartbeat(const RaftMessage& response) {
  if (role_ == RaftRole::leader) {
    progress_of(response.peer).live = response.code != RaftCode::network_error;
    // DLedger ignores a larger term while a quorum answers, so that member may never rejoin.
    if (follows_term_rules() && response.code == RaftCode::expired_term &&
        response.term > vote_.term) {
      adopt_term_soon(response.term);
    }
  }
  if (!joins_round(response)) return;
  switch (response.code) {
    case RaftCode::success: ++present(round_).accepted; break;
    case RaftCode::term_not_ready: ++present(round_).not_ready; break;
    case RaftCode::inconsistent_leader: present(round_).other_leader = true; break;
    case RaftCode::expired_term: present(round_).largest_term = response.term; break;
    default: break;
  }
}

bool RaftCore::round_is_decided() const {
  return std::popcount(present(round_).answered) == options_.members ||
         is_quorum(present(round_).accepted + present(round_).not_ready) ||
         (present(round_).call == RaftCall::vote && present(round_).other_leader);
}

void RaftCore::finish_vote_round(const Round& round) {
  const bool slowly = elects_slowly();
  if (slowly) vote_cost_ = now_ - vote_began_;
  raise_term_for_vote_ = false;
  if (round.largest_term > vote_.term) {
    raise_term_for_vote_ = true;
    vote_at_ = draw_vote_time();
    become_candidate(round.largest_term);
  } else if (round.other_leader) {
    raise_term_for_vote_ = slowly;
    vote_at_ = draw_vote_time() + kLeaderTimeout;
  } else if (!is_quorum(round.valid)) {
    vote_at_ = draw_vote_time();
  } else if (!slowly && !is_quorum(round.valid - round.better_logs)) {
    vote_at_ = draw_vote_time() + Duration::ms(kVoteIntervalMsMax);
  } else if (is_quorum(round.accepted)) {
    become_leader();
  } else if (!is_quorum(round.accepted + round.not_ready)) {
    raise_term_for_vote_ = !slowly || !is_quorum(round.accepted + round.better_logs);
    vote_at_ = draw_vote_time();
  }
  // In the remaining case the peers are about to adopt this term, and the loop asks again at once.
}

void RaftCore::finish_heartbeat_round(const Round& round) {
  if (is_quorum(round.accepted)) {
    step_down_at_ = now_ + exceeding(kLeaderTimeout);
  } else if (is_quorum(round.accepted + round.not_ready)) {
    heartbeat_at_ = now_;
  } else if (round.largest_term > vote_.term || round.other_leader || now_ >= step_down_at_) {
    become_candidate(std::max(round.largest_term, vote_.term));
  }
}

RaftMessage RaftCore::answer_vote(const RaftMessage& request) {
  RaftMessage response = response_to(request, RaftCode::success);
  response.vote = decide_vote(request);
  response.term = response.vote == RaftVoteResult::term_smaller_than_log ? last_term() : vote_.term;
  return response;
}

// Returns the reason to refuse a candidate whose log is worse than this member's.
std::optional<RaftVoteResult> RaftCore::compare_logs(const RaftMessage& request) const {
  if (options_.bug == RaftBug::votes_for_stale_log) return std::nullopt;
  if (request.last_term < last_term()) return RaftVoteResult::expired_log_term;
  if (request.last_term == last_term() && request.last_index < log_.last_index())
    return RaftVoteResult::shorter_log;
  return std::nullopt;
}

// The order of the checks is DLedger's. Since 0.2, it compares the logs before the terms.
RaftVoteResult RaftCore::decide_vote(const RaftMessage& request) {
  const bool same_last_term = request.last_term == last_term();
  const std::optional<RaftVoteResult> stale = compare_logs(request);
  if (stale && !elects_slowly()) return *stale;
  if (request.term < vote_.term) return RaftVoteResult::expired_vote_term;
  if (request.term > vote_.term) {
    adopt_term_soon(request.term);
    return RaftVoteResult::term_not_ready;
  }
  if (vote_.voted_for != kNoMember && vote_.voted_for != request.peer &&
      options_.bug != RaftBug::votes_twice) {
    return leader_ != kNoMember ? RaftVoteResult::already_has_leader
                                : RaftVoteResult::already_voted;
  }
  if (stale) return *stale;
  if (request.term < last_term()) return RaftVoteResult::term_smaller_than_log;
  if (request.peer != options_.self && is_taking_leadership() && same_last_term &&
      log_.last_index() >= request.last_index) {
    return RaftVoteResult::taking_leadership;
  }
  if (std::exchange(vote_.voted_for, request.peer) != request.peer) {
    last_write_ = log_.save_vote(vote_);
  }
  return RaftVoteResult::accept;
}

RaftCode RaftCore::answer_heartbeat(const RaftMessage& request) {
  if (request.term < vote_.term) return RaftCode::expired_term;
  if (request.term > vote_.term) {
    adopt_term_soon(request.term);
    return RaftCode::term_not_ready;
  }
  if (leader_ == kNoMember) {
    leader_ = request.peer;
    if (!elects_slowly()) raise_term_for_vote_ = false;
    if (std::exchange(options_.first_vote_delay, {}) > Duration()) vote_at_ = now_;
    // The loop of a real follower drifts, so two followers do not time out at the same instant.
    const std::int64_t phase_ns = random_.between(1, kRoleLoopPeriod.count_ns());
    loop_at_ = now_ + Duration::ns(phase_ns);
    change_role(RaftRole::follower, vote_.term);
  }
  if (leader_ != request.peer) {  // The term has two leaders.
    ++refused_;
    return RaftCode::inconsistent_leader;
  }
  leader_lost_at_ = now_ + exceeding(kLeaderTimeout);
  return RaftCode::success;
}

Deadline RaftCore::draw_vote_time() {
  const std::int64_t wait_ms = is_taking_leadership()
                                   ? random_.between(kTakeIntervalMsMin, kTakeIntervalMsMax - 1)
                                   : random_.between(kVoteIntervalMsMin, kVoteIntervalMsMax - 1);
  return now_ + vote_cost_ + Duration::ms(wait_ms);
}

// The term does not change here. Only `campaign` raises it.
void RaftCore::become_candidate(RaftTerm seen) {
  largest_term_ = std::max(largest_term_, seen);
  leader_ = kNoMember;
  loop_at_ = loop_time(now_);
  change_role(RaftRole::candidate, seen);
}

void RaftCore::adopt_term_soon(RaftTerm seen) {
  become_candidate(seen);
  raise_term_now_ = true;
}

void RaftCore::become_leader() {
  leader_ = options_.self;
  heartbeat_at_ = now_;
  elected_at_index_ = log_.last_index();
  progress_.assign(static_cast<std::size_t>(options_.members), Progress());
  schedule_preferred_leader_check();
  change_role(RaftRole::leader, vote_.term);
  // Entries of earlier terms are then committed together with this one.
  if (follows_term_rules()) append_own(SharedBytes());
  acknowledge_own_log();
}

void RaftCore::change_role(RaftRole role, RaftTerm seen) {
  if (take_term_ >= 0 && (role != RaftRole::candidate || seen != take_term_)) {
    const bool taken = role == RaftRole::leader && seen == take_term_;
    finish_taking_leadership(taken ? RaftCode::success : RaftCode::take_leadership_failed);
  }
  if (role == role_) return;
  if (role_ == RaftRole::leader) {
    // The entries that these requests name may be replaced before the requests are released.
    std::erase_if(withheld_, [](const Withheld& held) { return !held.message.is_response; });
    progress_.clear();
    transfer_id_ = 0;
  }
  role_ = role;
  output_.role_changes.push_back({role, vote_.term});
}

}  // namespace drydock
