// Checks that a fact has new keys before the faults and after them. Otherwise a check would pass
// although the faults met no load, or although the application never recovered.
#pragma once

#include "reports/facts/facts.hpp"

namespace drydock::reports {

// The times of a run in which a fault took effect.
struct FaultSpan {
  std::int64_t first_ns = 0;  // The first fault began.
  std::int64_t over_ns = 0;   // The last fault ended, or began if it is permanent.
  std::int64_t heal_ns = 0;
  std::int64_t load_end_ns = 0;
  bool load_ran = true;  // Some client ran until `load_end_ns`, or the drill has no client.

  // Returns the time after which a new key shows that the application has recovered.
  std::int64_t recovered_ns() const;
};

// An application that has not recovered within this time after the faults has failed.
inline constexpr std::int64_t kRecoveryPatienceNs = 60'000'000'000;

// Adds a stall or a doubt to the report unless the fact shows such progress.
void judge_progress(const std::string& name, const Fact& fact, const FaultSpan& span,
                    ApplicationReport& report);

// Returns true if the fact has had no new key for much longer than at any time before `calm_ns`.
bool is_silent(const Fact& fact, std::int64_t calm_ns, std::int64_t now_ns);

// Returns a doubt unless the two facts of a check share a key from after the faults. A client's
// attempts can continue although the application is dead.
std::optional<Doubt> doubt_of_late_keys(const FactCheck& check, const Facts& facts,
                                        const FaultSpan& span);

FactSummary summary_of(const std::string& name, const Fact& fact,
                       const std::optional<FaultSpan>& span);

}  // namespace drydock::reports
