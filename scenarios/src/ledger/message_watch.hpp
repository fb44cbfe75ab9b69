// Counts the redeliveries to the user's programs, and knows whether their consumers still have
// work.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "engine/config/configuration.hpp"
#include "engine/wire/message_record.hpp"
#include "scenarios/src/ledger/conversation.hpp"

namespace drydock::scenarios {

class MessageWatch {
 public:
  // `epoch_ms` is the wall time at which the run has begun.
  MessageWatch(BrokerConfiguration conf, std::int64_t epoch_ms)
      : conf_(std::move(conf)), epoch_ms_(epoch_ms) {}

  void take_request(const BrokerLink& link, const RemotingCommand& request, std::int64_t now_ns);
  void take_response(const BrokerLink& link, const RemotingCommand& request,
                     const RemotingCommand& response, std::int64_t now_ns);
  // Records that a fault interrupts a commit of offsets, which proves that the work was done.
  void was_committing(const BrokerLink& link) {
    committing_.emplace(link.program, link.incarnation);
  }
  // `may_be_unnoticed` is true unless the brokers surely see its connections close.
  void ended(const std::string& program, int incarnation, bool may_be_unnoticed,
             std::int64_t now_ns);

  // Returns true if a queue has messages beyond the offset that its consumer has committed.
  bool has_backlog() const;
  // Returns when a consumer last received or committed something, or when the last delayed message,
  // retry, check of a transaction or expiry of a consumer is due. It can lie in the future.
  std::int64_t active_until_ns() const { return active_until_ns_; }

  // It is -1 if no consumer has received a message.
  std::int64_t first_delivery_ns() const { return first_delivery_ns_; }

  struct GroupCounts {
    std::set<std::string> programs;
    std::int64_t redeliveries = 0;
    // Those of them after a delivery that its receiver had time to process, and did not send back.
    std::int64_t after_processing = 0;
  };
  // It has each consumer group that has received a message.
  const std::map<std::string, GroupCounts>& groups() const { return groups_; }
  // Returns the code of each request that a broker has answered with "not supported", and its
  // sender.
  const std::map<std::int32_t, std::string>& refused_requests() const { return refused_; }
  // Returns a producer group that has sent a half message, and of which no member runs any more.
  std::optional<std::string> group_without_checker() const;
  // Returns a clause about two programs of one consumer group that have the same client id, if any.
  const std::string& shared_client_id() const { return shared_client_id_; }
  bool has_timed_messages() const { return has_timed_messages_; }

 private:
  using Incarnation = std::pair<std::string, int>;      // With the name of its program.
  using Message = std::pair<std::string, std::string>;  // A consumer group and a message's id.
  struct Delivery {
    Message message;
    Incarnation receiver;
    std::int64_t at_ns = 0;
    std::int32_t reconsume_times = 0;
    bool is_popped = false;
  };
  // A consumer that has given up a queue discards the answer to its last pull. So the deliveries
  // of an answer count as taken only when the consumer continues after them.
  struct Answer {
    std::int64_t next_offset = 0;
    std::vector<Delivery> deliveries;
  };
  struct Queue {
    std::int64_t committed = -1;
    std::int64_t end = 0;
    std::map<Incarnation, Answer> answers;  // The latest one to each consumer.
  };

  void take_send(const RemotingCommand& request);
  Delivery count_delivery(const BrokerLink& link, const RemotingCommand& request,
                          std::span<const std::byte> bytes, const RecordView& record);
  void count_as_taken(const Delivery& delivery);
  Queue& queue_of(const BrokerLink& link, const RemotingCommand& request);
  void commit(Queue& queue, std::int64_t offset);
  void expect_in(Duration delay);
  Duration delay_of_level(std::int64_t level) const;

  BrokerConfiguration conf_;
  std::int64_t epoch_ms_;
  std::int64_t now_ns_ = 0;
  std::int64_t active_until_ns_ = 0;
  std::int64_t first_delivery_ns_ = -1;
  std::set<Incarnation> committing_;
  std::map<Incarnation, std::int64_t> ended_ns_;
  // By consumer group, broker group, topic and queue.
  std::map<std::tuple<std::string, std::int32_t, std::string, std::int64_t>, Queue> queues_;
  std::set<std::string> broadcasting_;  // Consumer groups.
  std::set<Message> delivered_;
  std::map<Message, Delivery> taken_;  // The first delivery that may have been processed.
  // The reconsumeTimes of each delivered retry, by broker group and physical offset.
  std::map<std::pair<std::int32_t, std::int64_t>, std::int64_t> retries_;
  std::map<std::string, GroupCounts> groups_;
  std::set<Incarnation> consumers_;  // Those that have joined a consumer group.
  std::set<std::string> transactional_groups_;
  std::map<std::string, std::set<Incarnation>> producers_;  // By group, from their heartbeats.
  std::map<std::int32_t, std::string> refused_;
  std::map<std::pair<std::string, std::string>, std::string> members_;  // By group and client id.
  std::string shared_client_id_;
  bool has_timed_messages_ = false;
};

}  // namespace drydock::scenarios
