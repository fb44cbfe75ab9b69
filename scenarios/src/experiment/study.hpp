// What the main job says beyond its runs.
#pragma once

#include "scenarios/src/experiment/assembly.hpp"

namespace drydock::scenarios {

// Returns the cluster, its faults and the assumptions in words.
reports::ConfStudy study_of(const Assembled& job, bool on_model);

}  // namespace drydock::scenarios
