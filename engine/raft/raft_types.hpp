// Pure: the basic values of Raft.
#pragma once

#include <cstdint>

namespace drydock {

using RaftTerm = std::int64_t;   // Terms start at 0.
using RaftIndex = std::int64_t;  // Entries are numbered from 0; -1 means no entry.
using RaftMember = int;          // A position in the list of a group's members.

inline constexpr RaftMember kNoMember = -1;
inline constexpr int kRaftMembersMax = 32;
// A larger term or index is refused wherever it is read, so arithmetic on them cannot overflow.
inline constexpr std::int64_t kRaftNumberMax = std::int64_t{1} << 62;

// The numbers are those of EventName::raft_role_changed.
enum class RaftRole : std::uint8_t { follower = 0, candidate = 1, leader = 2 };

// The current term of a member, and whom it voted for in that term.
struct RaftVote {
  RaftTerm term = 0;
  RaftMember voted_for = kNoMember;
};

}  // namespace drydock
