// Finds the one or two fixes that the main job's first screen shows, with as few runs as it can.
#pragma once

#include "scenarios/src/advice/adviser.hpp"

namespace drydock::scenarios {

struct Offers {
  reports::Advice advice;
  std::vector<Remedies> changes;  // One for each of the advice's fixes.
};

// Widens the search until the advice's steps are known. With `all_fixes` it then continues to its
// end, which leaves the steps as they are. Otherwise the letters are provisional, and must not be
// shown. `simulate` gets many requests twice, so it should remember its answers.
Offers offers_for(const Observations& before, const Simulate& simulate, const Entries& guards,
                  bool all_fixes);

}  // namespace drydock::scenarios
