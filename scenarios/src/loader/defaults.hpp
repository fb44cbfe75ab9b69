// The defaults of a scenario. They are written into its JSON before it is read, so `drydock check`
// shows them and repro.json keeps them. docs/reference/scenario-keys.md has the table.
#pragma once

#include <string>

#include "scenarios/src/drill/json_at.hpp"

namespace drydock::scenarios {

// Adds the members that the section readers require and the scenario leaves out, and expands short
// forms. A complete scenario stays unchanged, and so does its digest. Values of the wrong type are
// left for the section readers to report.
void fill_defaults(const std::string& file, Json& scenario);
// Adds the defaults to a list of faults that stands alone.
void fill_fault_defaults(Json& list);
// Adds the defaults to the member `dirty` of a host, if it has that.
void fill_dirty_defaults(Json* host);

// Returns true if the scenario's programs are its subject, so that it needs no load of Drydock's.
bool is_application(const Json& scenario);

}  // namespace drydock::scenarios
