// Judges the facts of the user's programs at the end of a run.
#pragma once

#include "scenarios/src/run/application_run.hpp"

namespace drydock::scenarios {

reports::ApplicationReport report_application(const Cluster& cluster, const ApplicationEnd& end,
                                              const PhaseTimes& times);

}  // namespace drydock::scenarios
