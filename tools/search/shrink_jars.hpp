// Shrinks a failure of RocketMQ's jars, whose runs take seconds to minutes.
#pragma once

#include "scenarios/src/explore/shrink.hpp"
#include "tools/batch/pool_options.hpp"
#include "tools/search/recorded_jars.hpp"

namespace drydock::cli {

// It works like TrialPool::shrink, but tries each step with one seed, and several steps at once.
// A failure with another signature is inconclusive, because the jars or the machine can cause it.
// Throws Interrupted and OutOfMemory.
scenarios::Shrunk shrink_on_jars(const JarTrials& trials, const PoolOptions& pool, Duration cpu,
                                 const std::string& directory);

}  // namespace drydock::cli
