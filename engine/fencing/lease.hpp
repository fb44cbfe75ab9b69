// Pure: the lease, by which the holder of a disk shows that it gets on.
#pragma once

#include <array>
#include <cstdint>
#include <optional>

#include "engine/fencing/key.hpp"

namespace drydock {

enum class LeaseState : std::uint8_t {
  serving,     // Written only after a write through the file system was durable.
  processing,  // The owner recovers.
  released,    // Its broker has ended and nothing is mounted: the peer need not wait.
};

// It holds no time: whoever reads it judges by their own clock.
struct Lease {
  FenceKey owner;             // Plain.
  std::uint64_t version = 0;  // Higher with each write of this node; 0: it has never written one.
  LeaseState state = LeaseState::serving;
  bool wants_offer = false;  // No name server has answered the owner's latest requests.
  friend bool operator==(const Lease&, const Lease&) = default;
};

// By node: each writes its own, so a late write of a former master hides nothing of the present
// one. None: torn, or never written.
using Leases = std::array<std::optional<Lease>, 2>;

}  // namespace drydock
