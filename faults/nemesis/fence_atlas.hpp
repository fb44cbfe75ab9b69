// The atlas of arenas with volumes; docs/reference/fencing.md gives the reasons at length.
#pragma once

#include "faults/nemesis/atlas.hpp"

namespace drydock::faults {

// With `integrity` the rules of ownership are suspended, too.
Suspensions suspended_with_fencing(const Plan& plan, const Arena& arena);

}  // namespace drydock::faults
