// reports/fencing judges takeovers by what device, hosts and clients saw. Of a prober it believes
// only where that says it is, never that it was right to be there. I1 and I2 are counted by the
// disk itself: OwnershipReport.
//
//   checkers    I3, dual writers, takeovers without a fence, blind renewals, ghost acks
//   takeovers   when the disk changed hands, and where the time went
//
// This file: the checkers.
#pragma once

#include "reports/record/fence_history.hpp"
#include "reports/record/history.hpp"

namespace drydock::reports {

// I3: how often a node took the disk from one that was recovering (marked, and its broker does not
// serve yet) and alive. Dead is a recoverer whose prober has ended, or that once in this recovery
// wrote no lease for two thirds of the recovery window: the peer's clock may be 40 % fast.
std::int64_t count_interrupted_recoveries(const FenceHistory& history);

// How often both nodes came to have a broker process and the device's permission to write.
std::int64_t count_dual_writers(const FenceHistory& history);

// How often a node began to recover what the other one had had, without having held the
// reservation at any time of that promotion.
std::int64_t count_unfenced_takeovers(const FenceHistory& history);

// Renewals of a Master with a write that had hung for a whole window; one that is only slow has no
// bound. The first of a row does not count: the prober may have stood still between its proof and
// its write.
std::int64_t count_blind_renewals(const FenceHistory& history);

// The keys of sends whose SEND_OK came from a node that the other one had taken the disk from, in
// rising order. Not those that it had flushed by then (with ASYNC_FLUSH: appended), and whose
// answer was only late.
std::vector<std::uint64_t> ghost_acks(const FenceHistory& history, const History& sends);

// Adds all of these.
void check_fencing(const FenceHistory& history, const History& sends, const LossReport& loss,
                   FencingReport& report);

}  // namespace drydock::reports
