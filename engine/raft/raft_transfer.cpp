// Pure: the transfer of leadership to a preferred leader. Sources: DLedgerServer,
// DLedgerLeaderElector.TakeLeadershipTask.
#include <algorithm>

#include "engine/raft/raft_core.hpp"
#include "engine/types/present.hpp"

namespace drydock {

namespace {

constexpr std::int64_t kTransferLagMax = 1000;         // maxLeadershipTransferWaitIndex
constexpr Duration kTransferCatchUp = Duration::s(1);  // leadershipTransferWaitTimeout

}  // namespace

bool RaftCore::is_preferred(RaftMember member) const {
  return std::ranges::count(options_.preferred_leaders, member) > 0;
}

bool RaftCore::is_taking_leadership() const {
  return take_term_ == vote_.term && is_preferred(options_.self);
}

void RaftCore::schedule_preferred_leader_check() {
  if (now_ < preferred_check_at_) return;
  const std::int64_t periods = (now_ - preferred_check_at_) / kRaftPreferredLeaderInterval + 1;
  preferred_check_at_ = preferred_check_at_ + kRaftPreferredLeaderInterval * periods;
}

void RaftCore::check_preferred_leader() {
  if (options_.preferred_leaders.empty() || is_preferred(options_.self)) return;
  while (due(preferred_check_at_)) {
    schedule_preferred_leader_check();
    RaftMember best = kNoMember;
    std::int64_t best_lag = kTransferLagMax;
    for (const RaftMember member : options_.preferred_leaders) {
      const std::int64_t lag = log_.last_index() - progress_of(member).matched;
      // DLedger counts an unknown position as -1, which is too far behind once the log has grown.
      const bool unknown = progress_of(member).matched < 0 && log_.last_index() >= 0;
      if (!progress_of(member).live || unknown || lag >= best_lag) continue;
      best = member;
      best_lag = lag;
    }
    if (best == kNoMember || transfer_id_ != 0) continue;
    transfer_id_ = ++last_id_;
    send({.call = RaftCall::take_leadership,
          .peer = best,
          .id = transfer_id_,
          .term = vote_.term,
          .last_index = log_.last_index()});
  }
}

void RaftCore::handle_take_leadership(RaftMessage request) {
  if (request.peer != leader_) {
    send(response_to(request, RaftCode::inconsistent_leader));
    return;
  }
  take_request_ = Waiting{std::move(request), now_ + kTransferCatchUp};
}

// Starts the election once this member has all entries that the leader had when it asked.
void RaftCore::continue_taking_leadership() {
  if (!take_request_ || take_term_ >= 0) return;
  if (log_.last_index() < take_request_->request.last_index) {
    if (due(take_request_->deadline)) finish_taking_leadership(RaftCode::take_leadership_failed);
  } else if (take_request_->request.term != vote_.term) {
    finish_taking_leadership(RaftCode::inconsistent_term);
  } else {
    take_term_ = vote_.term + 1;
    adopt_term_soon(take_term_);
  }
}

void RaftCore::finish_taking_leadership(RaftCode code) {
  send(response_to(present(take_request_).request, code));
  take_request_.reset();
  take_term_ = -1;
}

}  // namespace drydock
