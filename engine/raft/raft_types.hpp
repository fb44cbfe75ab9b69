// Pure: the basic values of Raft.
#pragma once

#include <cstdint>

namespace drydock {

using RaftTerm = std::int64_t;   // Terms start at 0.
using RaftIndex = std::int64_t;  // Entries are numbered from 0; -1 means no entry.

// The numbers are those of EventName::raft_role_changed.
enum class RaftRole : std::uint8_t { follower = 0, candidate = 1, leader = 2 };

}  // namespace drydock
