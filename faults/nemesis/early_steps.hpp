// Gives the crashes of a generated plan their early steps.
#pragma once

#include "faults/plan/catalogue.hpp"

namespace drydock::faults {

// The steps have a random stream of their own, so they do not change the rest of a seed's plan.
inline void add_early_steps(Plan& plan, std::uint64_t seed) {
  RandomStream random(seed, "nemesis/early-steps");
  for (Fault& fault : plan.faults) {
    if (takes(fault.kind, "first")) fault.parameters.first = draw_early_steps(random);
  }
}

}  // namespace drydock::faults
