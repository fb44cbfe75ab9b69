// The recorded runs on Apache RocketMQ, from scenarios/jobs/real-outcomes.jsonl.
#pragma once

#include "engine/types/release.hpp"
#include "reports/record/conf_study.hpp"

namespace drydock::scenarios {

// Returns true if a recorded run of this catalogue entry lost messages on the same release, in the
// same mode, and with the same gap in its settings.
bool has_recorded_loss(const reports::StudiedFault& fault, RocketMqRelease release);

}  // namespace drydock::scenarios
