// What a run has shown when it was repeated with fewer faults, or with a change.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "reports/record/cause.hpp"

namespace drydock::reports {

// A loss has this name where symptoms have theirs.
inline constexpr const char* kLossName = "loss";

// Indices into RunResult::faults, in ascending order.
using FaultIndices = std::vector<std::size_t>;

// The faults that a symptom is attributed to.
struct Blame {
  enum class Proof : std::uint8_t {
    none,       // The faults only preceded the symptom.
    needed,     // Without any one of them, the symptom is nearly gone.
    adds,       // Without any one of them, the symptom is smaller.
    shares,     // Each has a part in it, but without one it can be as large and of another kind.
    any_set,    // Each of `sets` has the whole effect by itself.
    first_set,  // The first of `sets` explains the run. Without it, the others harm it in another
                // way.
  };
  std::vector<FaultIndices> sets;  // There are several only with the last two proofs.
  Proof proof = Proof::none;

  FaultIndices faults() const {
    FaultIndices all;
    for (const FaultIndices& set : sets) all.insert(all.end(), set.begin(), set.end());
    std::ranges::sort(all);
    return all;
  }
};

// A change with which the run was better.
struct TestedFix {
  struct Part {
    std::string of;  // What is changed, such as "broker.conf" or "producers".
    std::string key;
    std::string value;
  };
  std::vector<Part> parts;
  std::int64_t before = 0;  // The amounts of the symptom.
  std::int64_t after = 0;
  bool is_cure = false;  // If false, much of the symptom stays.
};

struct Trials {
  std::string cell;  // With `seed`, it names the run that was repeated.
  std::uint64_t seed = 0;
  Cause cause = Cause::unknown;
  Blame blame = {};
  std::string text = {};  // It replaces that of the diagnosis.
  std::optional<TestedFix> fix = std::nullopt;
  // Sentences on the effect of the fix, or else on the changes that did not help.
  std::string effect = {};
};

// A known defect whose signs a run has.
struct MatchingDefect {
  std::string id;
  std::string text;
  std::string cell;
  std::uint64_t seed = 0;
};

}  // namespace drydock::reports
