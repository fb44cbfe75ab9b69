// Follows RocketMQ's protocol on the connections of the user's programs. It counts redeliveries,
// and knows whether the consumers still have work.
#pragma once

#include <map>
#include <set>
#include <string>
#include <tuple>

#include "engine/store/delay_levels.hpp"
#include "engine/wire/message_record.hpp"
#include "engine/wire/remoting_frame.hpp"

namespace drydock::scenarios {

class MessageWatch {
 public:
  // `epoch_ms` is the wall time at which the run has begun.
  MessageWatch(DelayLevels levels, std::int64_t epoch_ms)
      : levels_(std::move(levels)), epoch_ms_(epoch_ms) {}

  // A connection of one incarnation to a broker.
  struct Link {
    std::string program;
    int incarnation = 0;
    std::uint16_t port = 0;  // The local one.
    std::int32_t broker_group = 0;

    friend auto operator<=>(const Link&, const Link&) = default;
  };
  // `bytes` is empty when a new connection begins.
  void take(const Link& link, bool sent, const SharedBytes& bytes, std::int64_t now_ns);
  void ended(const std::string& program, int incarnation, std::int64_t now_ns);

  // Returns true if a queue has messages beyond the offset that its consumer has committed.
  bool has_backlog() const;
  // Returns when a consumer last received or committed something, or when the last delayed or
  // retried message is due. It can lie in the future.
  std::int64_t active_until_ns() const { return active_until_ns_; }

  struct GroupCounts {
    std::set<std::string> programs;
    std::int64_t redeliveries = 0;
    // Those of them after a delivery whose receiver has lived long enough to process it.
    std::int64_t after_processing = 0;
  };
  // It has each consumer group that has received a message.
  const std::map<std::string, GroupCounts>& groups() const { return groups_; }
  // Returns the codes of the requests that a broker has answered with "not supported".
  const std::set<std::int32_t>& refused_requests() const { return refused_; }
  bool has_timed_messages() const { return has_timed_messages_; }

 private:
  struct Connection {
    FrameDecoder requests;
    FrameDecoder responses;
    std::map<std::int32_t, RemotingCommand> unanswered;  // By their opaque.
  };
  struct Queue {
    std::int64_t committed = -1;
    std::int64_t end = 0;
  };
  struct Delivery {
    std::pair<std::string, int> receiver;  // Its program and its incarnation.
    std::int64_t at_ns = 0;
  };

  void take_request(const Link& link, const RemotingCommand& request);
  void take_send(const RemotingCommand& request);
  void take_response(const Link& link, const RemotingCommand& request,
                     const RemotingCommand& response);
  void take_delivery(const Link& link, const std::string& group, std::span<const std::byte> bytes,
                     const RecordView& record);
  Queue& queue_of(const Link& link, const RemotingCommand& request);
  void commit(Queue& queue, std::int64_t offset);
  void expect_in(Duration delay);
  Duration delay_of_level(std::int64_t level) const;

  DelayLevels levels_;
  std::int64_t epoch_ms_;
  std::int64_t now_ns_ = 0;
  std::int64_t active_until_ns_ = 0;
  std::map<Link, Connection> connections_;
  std::map<std::pair<std::string, int>, std::int64_t> ended_ns_;
  // By consumer group, broker group, topic and queue.
  std::map<std::tuple<std::string, std::int32_t, std::string, std::int64_t>, Queue> queues_;
  std::set<std::string> broadcasting_;  // Consumer groups.
  // The first delivery that may have been processed, by consumer group and message id.
  std::map<std::pair<std::string, std::string>, Delivery> deliveries_;
  // The reconsumeTimes of each delivered retry, by broker group and physical offset.
  std::map<std::pair<std::int32_t, std::int64_t>, std::int64_t> retries_;
  std::map<std::string, GroupCounts> groups_;
  std::set<std::int32_t> refused_;
  bool has_timed_messages_ = false;
};

}  // namespace drydock::scenarios
