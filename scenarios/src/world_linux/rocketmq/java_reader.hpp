// The final read of a broker's queues with RocketMQ's own consumer. For each queue that the broker
// has served, the JVM prints one line with the physical offsets of the messages:
//
//   queue INDEX MIN_OFFSET MAX_OFFSET OFFSET...
//   unknown-topic INDEX
#pragma once

#include "reports/record/final_store.hpp"
#include "scenarios/src/world_linux/rocketmq/jvm.hpp"

namespace drydock::scenarios {

// `store` has what the broker's files contain. For each queue of the drill's topics that the broker
// serves, the consumer then decides which messages are in it. Returns false if the consumer fails.
Task<bool> read_with_consumer(Context& context, std::unique_ptr<Jvm> jvm, const Drill& drill,
                              Endpoint broker, reports::FinalStore& store);

}  // namespace drydock::scenarios
