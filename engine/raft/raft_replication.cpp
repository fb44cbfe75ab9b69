// Pure: replication of the log, on the leader and on a follower. Source: DLedgerEntryPusher.
//
// An append does not name the previous entry, as it does in the Raft paper. Instead, the leader
// first compares entries backwards until one matches, and truncates the follower's log there. For
// the rest of the term, that log is a prefix of the leader's.
#include <algorithm>
#include <array>
#include <functional>

#include "engine/raft/raft_core.hpp"

namespace drydock {

namespace {

constexpr std::size_t kPushesInFlightMax = 1000;
constexpr std::size_t kWaitingEntriesMax = 1024;
// DLedger waits for more than 1000 ms before it repeats an append, sends the committed index to an
// idle follower, or reports a gap.
constexpr Duration kPushTimeout = Duration::ms(1001);
constexpr Duration kPauseAfterPushError = Duration::ms(500);
constexpr std::int64_t kThrottledLagBytes = 300 << 20;   // DLedgerConfig.peerPushThrottlePoint
constexpr std::int64_t kQuotaBytesPerSecond = 20 << 20;  // DLedgerConfig.peerPushQuota

}  // namespace

void RaftCore::append_own(SharedBytes body) {
  last_write_ =
      log_.put({.index = log_.last_index() + 1, .term = vote_.term, .body = std::move(body)});
}

void RaftCore::acknowledge_own_log() {
  send({.call = RaftCall::append, .peer = options_.self, .entry = {.index = log_.last_index()}});
}

void RaftCore::replicate(RaftMember member) {
  Progress& progress = progress_of(member);
  const RaftIndex last = log_.last_index();
  const auto oldest = [&] { return progress.next - std::ssize(progress.resend_at); };
  if (progress.state == RaftCall::append && oldest() < log_.first_index()) {
    restart_compare(progress);
  }
  if (progress.state != RaftCall::append) {
    if (progress.awaited != 0 || last < 0 || !due(progress.resume_at)) return;
    if (progress.next < log_.first_index()) {
      progress.state = RaftCall::compare;
      progress.next = last;
    }
    progress.awaited = push(member, progress.state, progress.next);
    return;
  }
  while (progress.next <= last && progress.resend_at.size() < kPushesInFlightMax &&
         take_quota(progress)) {
    push(member, RaftCall::append, progress.next++);
    progress.resend_at.push_back(now_ + kPushTimeout);
  }
  // Each of these loops runs at most once. The second call of `due` asks for the next tick.
  while (progress.next > last && due(progress.commit_at)) push(member, RaftCall::commit, -1);
  while (!progress.resend_at.empty() && due(progress.resend_at.front())) {
    push(member, RaftCall::append, oldest());
    progress.resend_at.front() = now_ + kPushTimeout;
  }
}

bool RaftCore::take_quota(Progress& progress) {
  if (progress.quota_bytes >= kQuotaBytesPerSecond && !due(progress.quota_ends_at)) return false;
  if (log_.last_index() - progress.next <= std::int64_t{kPushesInFlightMax}) return true;
  const std::int64_t lag_bytes = log_.bytes_from(progress.next);
  if (lag_bytes < kThrottledLagBytes) return true;
  if (now_ >= progress.quota_ends_at) {
    progress.quota_ends_at = now_ + Duration::s(1);
    progress.quota_bytes = 0;
  }
  progress.quota_bytes += lag_bytes - log_.bytes_from(progress.next + 1);
  return true;
}

std::int64_t RaftCore::push(RaftMember member, RaftCall call, RaftIndex index) {
  if (call != RaftCall::compare) progress_of(member).commit_at = now_ + kPushTimeout;
  send({.call = call,
        .peer = member,
        .id = ++last_id_,
        .term = vote_.term,
        .entry = {.index = index},
        .committed = committed_});
  return last_id_;
}

// Handles the response to a compare or a truncate.
void RaftCore::handle_search_response(const RaftMessage& response) {
  if (role_ != RaftRole::leader || progress_of(response.peer).awaited != response.id) return;
  Progress& progress = progress_of(response.peer);
  progress.awaited = 0;
  const bool comparing = progress.state == RaftCall::compare;
  if (response.code == RaftCode::success) {
    if (comparing && response.last_index != progress.next) {
      progress.state = RaftCall::truncate;
      return;
    }
    progress.state = RaftCall::append;
    progress.appending_since = last_id_ + 1;
    note_match(response.peer, progress.next++);
  } else if (comparing && response.code == RaftCode::inconsistent_state) {
    const bool before_its_log = progress.next < response.first_index;
    progress.next = std::min(progress.next - 1, response.last_index);
    if (before_its_log || progress.next < log_.first_index()) {
      progress.state = RaftCall::truncate;
      progress.next = log_.first_index();
    }
  } else {
    restart_compare(progress);
    progress.resume_at = now_ + kPauseAfterPushError;
  }
}

void RaftCore::handle_append_response(const RaftMessage& response) {
  if (role_ != RaftRole::leader) return;
  Progress& progress = progress_of(response.peer);
  if (progress.state != RaftCall::append || response.id < progress.appending_since) return;
  if (response.code == RaftCode::inconsistent_state) restart_compare(progress);
  if (response.code != RaftCode::success) return;
  const RaftIndex index = response.entry.index;
  if (response.term != vote_.term || index >= progress.next) {
    ++refused_;
    return;
  }
  while (std::ssize(progress.resend_at) > progress.next - 1 - index) progress.resend_at.pop_front();
  note_match(response.peer, index);
}

void RaftCore::restart_compare(Progress& progress) {
  progress.state = RaftCall::compare;
  progress.next = -1;
  progress.resend_at.clear();
}

void RaftCore::note_match(RaftMember member, RaftIndex index) {
  progress_of(member).matched = std::max(progress_of(member).matched, index);
  std::array<RaftIndex, kRaftMembersMax> matched{};
  const auto end = std::ranges::transform(progress_, matched.begin(), &Progress::matched).out;
  std::sort(matched.begin(), end, std::greater());
  const RaftIndex on_quorum = matched[progress_.size() / 2];
  // Section 5.4.2 of the Raft paper: a later leader can still replace an entry of an earlier term.
  if (follows_term_rules() && log_.term_at(on_quorum) != vote_.term) return;
  committed_ = std::max(committed_, on_quorum);
}

void RaftCore::handle_push(RaftMessage request) {
  if (request.call == RaftCall::append) {
    const RaftIndex index = request.entry.index;
    if (waiting_entries_.contains(index)) {
      answer_push(request, RaftCode::repeated_push);
    } else if (waiting_entries_.size() >= kWaitingEntriesMax) {
      answer_push(request, RaftCode::inconsistent_state);
    } else {
      waiting_entries_.emplace(index, Waiting{std::move(request), now_ + kPushTimeout});
    }
    return;
  }
  if (request.call != RaftCall::commit) waiting_entries_.clear();
  RaftCode code = RaftCode::success;
  if (role_ != RaftRole::follower) {
    code = RaftCode::not_follower;
  } else if (!is_from_leader(request)) {
    code = RaftCode::inconsistent_term;
  } else if (request.call == RaftCall::commit) {
    follow_commit(request);
  } else if (request.call == RaftCall::truncate) {
    code = truncate_log(request);
  } else {
    const bool matches = options_.bug == RaftBug::compares_index_only
                             ? request.entry.index <= log_.last_index()
                             : log_.holds(request.entry);
    if (!matches) code = RaftCode::inconsistent_state;
  }
  answer_push(request, code);
}

void RaftCore::append_waiting_entries() {
  while (role_ == RaftRole::follower && !waiting_entries_.empty()) {
    const auto first = waiting_entries_.begin();
    const RaftIndex next = log_.last_index() + 1;
    if (first->first > next && !due(first->second.deadline)) return;
    const RaftMessage request = std::move(first->second.request);
    waiting_entries_.erase(first);
    RaftCode code = RaftCode::inconsistent_state;
    if (is_from_leader(request)) {
      if (request.entry.index == next) {
        code = put_from_leader(request);
      } else if (log_.holds(request.entry)) {
        code = RaftCode::success;
      }
    }
    answer_push(request, code);
  }
}

// Makes the entry of the request the last one of the log.
RaftCode RaftCore::truncate_log(const RaftMessage& request) {
  if (!log_.holds(request.entry)) {
    return log_.start_over(request.entry) ? RaftCode::inconsistent_state : put_from_leader(request);
  }
  RaftIndex keep = request.entry.index;
  // A delayed request must not remove entries that the same leader has sent since.
  if (keeps_acknowledged_entries() && log_.term_at(log_.last_index()) == vote_.term)
    keep = log_.last_index();
  if (commits_are_final()) keep = std::max(keep, committed_);
  if (keep < log_.last_index()) last_write_ = log_.truncate_after(keep);
  committed_ = std::min(committed_, keep);
  claim_term();
  follow_commit(request);
  return RaftCode::success;
}

RaftCode RaftCore::put_from_leader(const RaftMessage& request) {
  const RaftEntry& entry = request.entry;
  if (!log_.fits(entry) || entry.term < log_.term_at(entry.index - 1) ||
      (commits_are_final() && entry.index <= committed_)) {
    ++refused_;
    return RaftCode::inconsistent_state;
  }
  last_write_ = log_.put(entry);
  committed_ = std::min(committed_, entry.index - 1);
  claim_term();
  follow_commit(request);
  return RaftCode::success;
}

void RaftCore::claim_term() {
  if (options_.behaviour.has(ReleaseRule::dledger_claims_current_term) && !follows_term_rules())
    claimed_term_ = vote_.term;
}

void RaftCore::follow_commit(const RaftMessage& request) {
  committed_ = std::max(committed_, std::min(request.committed, log_.last_index()));
}

bool RaftCore::is_from_leader(const RaftMessage& request) const {
  return request.term == vote_.term && request.peer == leader_;
}

void RaftCore::answer_push(const RaftMessage& request, RaftCode code) {
  RaftMessage response = response_to(request, code);
  response.first_index = log_.first_index();
  response.last_index = log_.last_index();
  send(std::move(response));
}

}  // namespace drydock
