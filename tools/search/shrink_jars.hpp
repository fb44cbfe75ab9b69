// Shrinks a failure of RocketMQ's jars, whose runs take seconds to minutes.
#pragma once

#include "scenarios/src/explore/shrink.hpp"
#include "tools/batch/pool_options.hpp"
#include "tools/search/recorded_jars.hpp"

namespace drydock::cli {

// Returns true if a cold start of the trial has the fingerprint of `outcome`. Throws Interrupted
// and OutOfMemory.
bool replays_cold(const JarTrials& trials, const PoolOptions& pool, const scenarios::Trial& trial,
                  const scenarios::Outcome& outcome);

// It works like TrialPool::shrink, but tries each step with one seed, and several steps at once.
// A failure with another signature is inconclusive, because the jars or the machine can cause it.
// The result has been replayed from a cold start. Throws Interrupted and OutOfMemory.
scenarios::Shrunk shrink_on_jars(const JarTrials& trials, const PoolOptions& pool, Duration cpu,
                                 const std::string& directory);

}  // namespace drydock::cli
