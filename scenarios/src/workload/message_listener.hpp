// What a consumer's application does with the messages that it polls: it records them, may fail on
// them, and may treat them as orders.
//
// A failed message is sent back to the brokers. If no broker takes it, the listener gets it again
// after 5 s (ConsumeMessageConcurrentlyService.processConsumeResult).
#pragma once

#include "engine/client/pull_consumer.hpp"
#include "scenarios/src/workload/inventory.hpp"

namespace drydock::scenarios {

// `times` is how often the message has failed before.
bool listener_fails(const ConsumerSpec& spec, Recorder& recorder, std::uint64_t key,
                    std::int32_t times);

struct MessageListener {
  Context& context;
  const ConsumerSpec& spec;
  PullConsumer& consumer;
  Recorder& recorder;
  OrderTable& orders;
  std::uint32_t number;  // The consumer's number in the history.

  // Returns true when every message is processed or sent back. Returns false if the process was
  // asked to stop before that.
  Task<bool> consume(const std::vector<ReceivedMessage>& messages) const;
};

}  // namespace drydock::scenarios
