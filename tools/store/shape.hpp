// Measures the shape of a store, for `drydock import --store`. It reads a few entries of each queue
// and two records, and writes nothing, so a broker may be running.
#pragma once

#include <string>
#include <vector>

#include "scenarios/src/drill/aged_store.hpp"

namespace drydock::cli {

struct MeasuredShape {
  scenarios::AgedStore store;        // It has no backlog and no costs.
  std::vector<std::string> ignored;  // Sentences about what the shape leaves out.
};

// Throws InputError.
MeasuredShape measure_shape(const std::string& directory);

}  // namespace drydock::cli
