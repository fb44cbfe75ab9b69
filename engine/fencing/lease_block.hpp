// A lease on the disk: one block, big-endian.
//
//   magic "DDLS" (4)  owner's key (8)  version (8)  state (1)  checksum of all that (4)
//   wants an offer (1)  zeros
//
// The flag follows the checksum, so that a node without health checks still reads the lease.
#pragma once

#include <span>

#include "engine/fencing/lease.hpp"
#include "engine/types/bytes.hpp"

namespace drydock {

// A multiple of every logical block size, for direct I/O.
inline constexpr std::int64_t kLeaseBlockBytes = 4'096;
inline constexpr std::int64_t kProbeAreaBytes = 2 * kLeaseBlockBytes;

SharedBytes encode_lease(const Lease& lease);
// None unless the bytes begin with a whole lease.
std::optional<Lease> decode_lease(std::span<const std::byte> block);

}  // namespace drydock
