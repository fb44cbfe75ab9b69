// A real broker decides what its queues contain, so the audit of its files ends with a read through
// it.
#pragma once

#include <map>
#include <set>

#include "scenarios/src/world/world.hpp"

namespace drydock::scenarios {

// The physical offsets that the consumer has received, by the index of their queue. A queue has
// none if the broker has lost its topic. An operator can create that again, so the files decide.
using ConsumedOffsets = std::map<std::int32_t, std::optional<std::set<std::int64_t>>>;

// Returns true if the queue must be read.
bool is_of_load(const Drill& drill, const reports::StoredQueue& queue);
void note_lost_topic(std::int32_t index, reports::FinalStore& store, ConsumedOffsets& consumed);
// Corrects the findings. Returns false if a queue was not read; `failure` says why.
bool apply_consumed(const ConsumedOffsets& consumed, const Drill& drill, const std::string& failure,
                    reports::FinalStore& store);

// Does all that with Drydock's own pull requests; see World::final_consumer.
Task<bool> read_with_pulls(Context& context, const Drill& drill, Endpoint broker,
                           reports::FinalStore& store);

}  // namespace drydock::scenarios
