// While a master is down, consumers read from its slaves and commit their offsets there.
#pragma once

#include "engine/broker/tables/consumer_offsets.hpp"
#include "engine/config/configuration.hpp"
#include "engine/runtime/context.hpp"

namespace drydock {

// Raises a starting master's offsets to those of the other brokers that a name server lists in its
// group. A server that does not answer within a second is skipped.
Task<void> take_offsets_of_slaves(Context& context, const BrokerConfiguration& configuration,
                                  Endpoint self, ConsumerOffsets& offsets);

}  // namespace drydock
