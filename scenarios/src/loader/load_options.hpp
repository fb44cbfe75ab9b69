// Reads the optional keys of producers and consumers.
#pragma once

#include "scenarios/src/drill/json_at.hpp"

namespace drydock::scenarios {

// Reads `body`, which is a size or a list of sizes.
void read_bodies(const JsonAt& json, ProducerSpec& producer);
// The producer's other keys must have been read.
void read_producer_options(const JsonAt& json, ProducerSpec& producer);
// Reads `fails`. The consumer's other keys must have been read.
void read_consumer_failures(const JsonAt& json, ConsumerSpec& consumer);
// Reads `pop`. The consumer's other keys must have been read.
void read_consumer_pop(const JsonAt& json, ConsumerSpec& consumer);

}  // namespace drydock::scenarios
