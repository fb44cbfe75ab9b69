// A send that finds no route or no connection never reaches the network. So for the user's
// programs, a silence of a steady load counts as an outage.
#pragma once

#include "reports/record/history.hpp"

namespace drydock::reports {

struct LoadSpan {
  std::int64_t warm_ns = 0;
  std::int64_t fault_ns = 0;  // The first fault, or the end of the load.
  std::int64_t end_ns = 0;    // It is -1 if the load has ended by itself.
};

// Returns a history for measuring times, whose keys mean nothing. It has no one-way sends, and it
// has a failed send where a topic that was in steady use falls silent.
History with_silences(const History& history, const LoadSpan& load);

}  // namespace drydock::reports
