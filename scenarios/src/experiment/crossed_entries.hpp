// Forms the catalogue's entries from the faults, roles and states of scenarios/jobs/crossed.json.
#pragma once

#include "scenarios/src/drill/json_at.hpp"

namespace drydock::scenarios {

// Returns the entries by name, in the form of catalogue.json.
Json crossed_entries(const Json& file);

}  // namespace drydock::scenarios
