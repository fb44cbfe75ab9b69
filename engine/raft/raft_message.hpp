// Pure: the messages that the members of a group exchange.
#pragma once

#include "engine/raft/raft_types.hpp"
#include "engine/types/bytes.hpp"

namespace drydock {

inline constexpr std::size_t kRaftBodyBytesMax = 4 * 1024 * 1024;

struct RaftEntry {
  RaftIndex index = -1;
  RaftTerm term = -1;
  std::int64_t position = 0;  // The offset of the entry in the log. It is equal on all members.
  SharedBytes body;
};

// DLedger sends compare, truncate, append and commit as the four types of one request, PUSH.
enum class RaftCall : std::uint8_t {
  vote,
  heartbeat,
  compare,
  truncate,
  append,
  commit,
  take_leadership,
};

constexpr bool carries_entry(RaftCall call) {
  return call == RaftCall::compare || call == RaftCall::truncate || call == RaftCall::append;
}

// The values of DLedgerResponseCode that are used here. A peer may send others.
enum class RaftCode : std::int32_t {
  success = 200,
  network_error = 302,
  unsupported = 303,
  expired_term = 403,
  not_follower = 405,
  inconsistent_state = 406,
  inconsistent_term = 407,
  inconsistent_leader = 409,
  unexpected_argument = 411,
  repeated_push = 413,
  term_not_ready = 416,
  take_leadership_failed = 418,
};

// VoteResponse.RESULT, in the same order.
enum class RaftVoteResult : std::uint8_t {
  unknown,
  accept,
  unknown_leader,
  unexpected_leader,
  expired_vote_term,
  already_voted,
  already_has_leader,
  term_not_ready,
  term_smaller_than_log,
  expired_log_term,
  shorter_log,
  taking_leadership,
};

struct RaftMessage {
  RaftCall call = RaftCall::heartbeat;
  bool is_response = false;
  RaftMember peer = kNoMember;  // The sender of an incoming message, or the receiver of ours.
  std::int64_t id = 0;          // A response has the id of its request.
  RaftTerm term = -1;
  RaftCode code = RaftCode::success;              // Only in a response.
  RaftVoteResult vote = RaftVoteResult::unknown;  // Only in the response to a vote request.
  RaftEntry entry;           // If the call carries an entry. The response has only its index.
  RaftIndex committed = -1;  // The leader's committed index, in a push.
  // These describe the sender's log, as far as the call needs it.
  RaftIndex first_index = -1;
  RaftIndex last_index = -1;
  RaftTerm last_term = -1;
};

inline RaftMessage response_to(const RaftMessage& request, RaftCode code) {
  return {.call = request.call,
          .is_response = true,
          .peer = request.peer,
          .id = request.id,
          .term = request.term,
          .code = code,
          .entry = {.index = request.entry.index}};
}

}  // namespace drydock
