// Returns a message that the application has failed on to the brokers, which deliver it again later
// through the group's retry topic (DefaultMQPushConsumerImpl.sendMessageBack).
//
// The consumer first asks the master that has the message to copy it. If that fails, it sends the
// message to the retry topic as a producer would, trying each master that has the topic in turn.
#pragma once

#include "engine/client/queue_source.hpp"
#include "engine/client/received_message.hpp"

namespace drydock {

struct Reconsumption {
  std::int32_t times = 0;  // How often the application had failed on the message before this time.
  std::int32_t times_max = 0;  // maxReconsumeTimes
};

struct SendBackClient {
  Clock& clock;
  BrokerConnections& brokers;
  QueueSource& source;
  std::string group;
  std::string topic;
  std::string retry_topic;

  // Returns true if a broker has taken the message.
  Task<bool> send_back(const ReceivedMessage& message, Reconsumption count) const;
};

}  // namespace drydock
