// Pure: the inputs of the Raft core, and the order of its outputs.
#include "engine/raft/raft_core.hpp"

#include <algorithm>

namespace drydock {

namespace {

// DLedgerConfig.maxPendingRequestsNum.
constexpr std::int64_t kUncommittedEntriesMax = 10'000;
// While the storage is stalled and this many messages wait for it, the member stalls as well.
constexpr std::size_t kWithheldMessagesMax = 65'536;
// A member raises its term at most every 10 ms, so a lead of this size would take over a year.
constexpr RaftTerm kTermLeadMax = RaftTerm{1} << 32;

}  // namespace

RaftCore::RaftCore(RaftCoreOptions options, RaftLog& log, RaftRecovered recovered,
                   RandomStream random, MonotonicTime now)
    : options_(std::move(options)),
      log_(log),
      random_(random),
      now_(now),
      next_tick_(now),
      vote_(recovered.vote),
      committed_(recovered.committed),
      loop_at_(now),
      vote_at_(now + options_.first_vote_delay),
      preferred_check_at_(now + options_.first_preferred_leader_check) {
  ENSURE(options_.members <= kRaftMembersMax);
  ENSURE(options_.self >= 0);
  ENSURE(options_.self < options_.members);
  ENSURE(committed_ <= log_.last_index());
}

void RaftCore::tick(MonotonicTime now) {
  now_ = now;
  advance();
}

void RaftCore::stored(MonotonicTime now, RaftWrite write) {
  now_ = now;
  stored_ = std::max(stored_, write);
  release_messages();
  advance();
}

void RaftCore::receive(MonotonicTime now, RaftMessage message) {
  now_ = now;
  if (!message.is_response && withheld_.size() >= kWithheldMessagesMax) return;
  const bool is_peer =
      message.peer >= 0 && message.peer < options_.members && message.peer != options_.self;
  if (!is_peer || !is_possible(message)) {
    ++refused_;
    if (!message.is_response) {
      output_.messages.push_back(response_to(message, RaftCode::unexpected_argument));
    }
    if (!is_peer || !message.is_response) return;
    message = response_to(message, RaftCode::network_error);
    message.term = -1;
  }
  if (message.is_response) {
    switch (message.call) {
      case RaftCall::vote: count_vote(message); break;
      case RaftCall::heartbeat: count_heartbeat(message); break;
      case RaftCall::compare:
      case RaftCall::truncate: handle_search_response(message); break;
      case RaftCall::append: handle_append_response(message); break;
      case RaftCall::commit: break;
      case RaftCall::take_leadership:
        if (message.id == transfer_id_) transfer_id_ = 0;
        break;
    }
  } else if (message.call == RaftCall::vote) {
    send(answer_vote(message));
  } else if (message.call == RaftCall::heartbeat) {
    // This response promises nothing about the storage, so it is not withheld.
    RaftMessage response = response_to(message, answer_heartbeat(message));
    response.term = vote_.term;
    output_.messages.push_back(std::move(response));
  } else if (message.call == RaftCall::take_leadership) {
    handle_take_leadership(std::move(message));
  } else {
    handle_push(std::move(message));
  }
  advance();
}

Result<RaftIndex> RaftCore::append(MonotonicTime now, std::span<const SharedBytes> bodies) {
  now_ = now;
  if (role_ != RaftRole::leader) return ErrorCode::read_only;
  const std::int64_t pending = log_.last_index() - std::max(committed_, elected_at_index_);
  if (transfer_id_ != 0 || pending > kUncommittedEntriesMax) return ErrorCode::busy;
  for (const SharedBytes& body : bodies) append_own(body);
  acknowledge_own_log();
  const RaftIndex last = log_.last_index();
  advance();
  return last;
}

// Does everything that is due, and works out the time of the next tick.
void RaftCore::advance() {
  next_tick_ = kNever;
  if (withheld_.size() >= kWithheldMessagesMax) return;
  append_waiting_entries();
  continue_taking_leadership();
  maintain_role();
  if (role_ == RaftRole::leader) {
    for (RaftMember member = 0; member < options_.members; ++member) {
      if (member != options_.self) replicate(member);
    }
    check_preferred_leader();
  }
  release_messages();
}

bool RaftCore::due(Deadline time) {
  if (now_ >= time) return true;
  next_tick_ = std::min(next_tick_, time);
  return false;
}

bool RaftCore::is_possible(const RaftMessage& message) const {
  const RaftTerm term_max = std::min(vote_.term + kTermLeadMax, kRaftNumberMax);
  for (const RaftTerm term : {message.term, message.last_term}) {
    if (term < -1 || term > term_max) return false;
  }
  for (const RaftIndex index :
       {message.entry.index, message.committed, message.first_index, message.last_index}) {
    if (index < -1 || index > kRaftNumberMax) return false;
  }
  if (message.is_response) return true;
  if (message.term < 0) return false;
  const RaftEntry& entry = message.entry;
  return !carries_entry(message.call) ||
         (entry.index >= 0 && entry.term >= 0 && entry.term <= message.term);
}

void RaftCore::send(RaftMessage message) { withheld_.push_back({last_write_, std::move(message)}); }

void RaftCore::release_messages() {
  const bool waits = options_.bug != RaftBug::sends_before_stored;
  while (!withheld_.empty() && (withheld_.front().until <= stored_ || !waits)) {
    RaftMessage message = std::move(withheld_.front().message);
    withheld_.pop_front();
    if (message.peer == options_.self) {
      note_match(options_.self, message.entry.index);
    } else {
      output_.messages.push_back(std::move(message));
    }
  }
}

}  // namespace drydock
