// reports holds what is concluded from runs. Everything in it is a function of recorded data; it
// never asks the engine for its opinion of itself.
//
//   record   the types of what was recorded: history, final store, facts of a run, results
//   loss     the checker: which acknowledged messages are gone, and what else is wrong
//   order    the checker: which messages a queue holds in another order than they were sent in
//   delivery the checkers of what consumers were given, and of what they made of it
//   replicas the checker: where a slave differs from its master
//   fencing  the checkers of takeovers, and their times
//   liveness the checker: why a healed cluster takes no writes
//   coverage what a run has exercised
//   rto      for how long nothing could be written
//   groups   loss and outage of each broker group
//   latency  how long sends took while faults were at work
//   evidence the figures of iostat
//   waits    where threads were stuck inside the kernel
//   expect   expectations of a drill, and the verdicts that follow from them
//   render   the text on the terminal, result.json, junit.xml
//
// This file: the history, which is what clients saw. All times are the run's own (virtual in the
// simulation), ns since its start.
#pragma once

#include <algorithm>
#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "reports/record/packed_table.hpp"

namespace drydock::reports {

// Design, section 0. `unknown` covers time-outs, broken connections, and answers that say "stored
// in memory, not on disk": the message may or may not be there.
enum class SendOutcome : std::uint8_t {
  acked,  // SEND_OK, nothing else.
  unknown,
  failed,  // A definite refusal.
};

// The gRPC client does not learn the queue of a message, so a send has none until its record is
// seen.
inline constexpr std::int32_t kUnknownQueue = -1;

// One request of a send.
struct AttemptRecord {
  std::uint64_t id = 0;       // Its own among those of its client process; the message carries it.
  std::int32_t queue_id = 0;  // For which queue it asked, or kUnknownQueue.
  SendOutcome outcome = SendOutcome::unknown;
  bool busy = false;          // The broker refused it as SYSTEM_BUSY (response code 2).
  std::int32_t broker = -1;   // To which it went: an index of History::brokers; -1: not known.
  std::uint32_t address = 0;  // Of the host to which it went; a fenced broker has two.
  std::int64_t delay_ns = 0;  // Time since the first attempt began, on the client's clock.
  bool timed_out = false;     // No response came in time.
  bool disconnected = false;  // The connection ended before the response.

  friend bool operator==(const AttemptRecord&, const AttemptRecord&) = default;
};

// Of a message that carries no key that was sent.
inline constexpr std::uint64_t kNoKey = 0;

// One logical send: one key, one or more attempts.
struct SendRecord {
  std::uint64_t key = 0;       // Its place in History::sends, from 1.
  std::uint32_t producer = 0;  // An index of History::producers.
  std::int64_t body_bytes = 0;
  // In the order of their invocation; none are known of a send that the run ended before.
  std::vector<AttemptRecord> attempts;
  std::int64_t invoked_ns = 0;
  std::int64_t completed_ns = -1;  // -1: the run ended first; its outcome is unknown.
  // How many sends of all clients had been invoked by then: those behind them came later, be it in
  // the same nanosecond.
  std::uint64_t invoked_by_completion = 0;
  SendOutcome outcome = SendOutcome::unknown;
  std::int64_t physical_offset = -1;  // Where the broker said it is; -1 if it did not say.
  std::int64_t abandoned_ns = -1;     // When its client died while it was in flight, or -1.
  bool rolled_back = false;  // It is an acknowledged half message whose transaction failed.

  // Returns when the client stopped waiting, or `otherwise_ns` if it was still waiting at the end.
  std::int64_t ended_ns(std::int64_t otherwise_ns) const {
    if (completed_ns >= 0) return completed_ns;
    return abandoned_ns >= 0 ? abandoned_ns : otherwise_ns;
  }
  // Returns the latest of its times, or the largest time if it is still open.
  std::int64_t settled_ns() const { return std::max(invoked_ns, ended_ns(INT64_MAX)); }

  // Lists every member, and those of the attempts, for PackedTable. Those of SendTimes come first.
  static void fields(SendRecord& row, auto visit) {
    std::size_t count = row.attempts.size();
    visit(row.producer, row.invoked_ns, row.completed_ns, row.abandoned_ns, row.outcome, row.key,
          row.body_bytes, row.invoked_by_completion, row.physical_offset, row.rolled_back, count);
    row.attempts.resize(count);
    for (auto& [id, queue, outcome, busy, broker, address, delay, timed_out, cut] : row.attempts)
      visit(id, queue, outcome, busy, broker, address, delay, timed_out, cut);
  }

  friend bool operator==(const SendRecord&, const SendRecord&) = default;
};

// The part of a SendRecord that most metrics need. It is several times cheaper to read.
struct SendTimes {
  std::uint32_t producer = 0;
  std::int64_t invoked_ns = 0;
  std::int64_t completed_ns = -1;
  std::int64_t abandoned_ns = -1;
  SendOutcome outcome = SendOutcome::unknown;

  SendTimes() = default;
  SendTimes(const SendRecord& send)
      : producer(send.producer),
        invoked_ns(send.invoked_ns),
        completed_ns(send.completed_ns),
        abandoned_ns(send.abandoned_ns),
        outcome(send.outcome) {}

  std::int64_t ended_ns(std::int64_t otherwise_ns) const {
    if (completed_ns >= 0) return completed_ns;
    return abandoned_ns >= 0 ? abandoned_ns : otherwise_ns;
  }
  static void fields(SendTimes& row, auto visit) {
    visit(row.producer, row.invoked_ns, row.completed_ns, row.abandoned_ns, row.outcome);
  }
};

// A broker of the topology. Those of one group have one log, and copies of it.
struct BrokerRecord {
  std::string name;
  std::int32_t group = 0;
};

struct ProducerRecord {
  std::string name;
  std::int64_t timeout_ns = 0;  // A logical send that takes longer counts as stalled.
  std::string topic = {};
  std::int32_t delay_level = 0;
  bool transactional = false;
  std::int64_t sends = 0;           // Counted over all its incarnations.
  std::int64_t delay_ms = 0;        // It is above zero for timed messages.
  bool one_way = false;             // Its sends get no answer, so their outcome is unknown.
  bool hides_attempts = false;      // Its client repeats a failed attempt without reporting it.
  std::uint64_t sharding_keys = 0;  // If positive, a message's key modulo this is its sharding key.
  std::string tag = {};
  std::int64_t sends_max = INT64_MAX;
  bool through_proxy = false;
  std::vector<std::int32_t> groups = {};  // The groups that have its topic, if they are known.

  bool has_finished() const { return sends >= sends_max; }
  // Returns true if a broker copies its messages to their queues some time after the send.
  bool defers() const { return delay_level > 0 || delay_ms > 0 || transactional; }
};

// Identifies one queue of a topic. Every broker group numbers its queues from 0.
struct QueueKey {
  std::int32_t broker_group = 0;
  std::int32_t queue_id = 0;

  friend auto operator<=>(const QueueKey&, const QueueKey&) = default;
};

struct ConsumerRecord {
  std::string name;
  std::string topic;
  std::int64_t started_ns = 0;
  std::int64_t first_ns = -1;         // When it was given its first message; -1: never.
  std::uint64_t newest_key = kNoKey;  // The highest that it was given.
  // The consumer group with which it shares the queues. Empty if it reads all queues itself.
  std::string group = {};
  // The only broker group that it reads, or -1 if it follows the route to all of them.
  std::int32_t broker_group = -1;
  // The highest key that it received from each queue. Healing and a reset of offsets compare the
  // keys of later messages with it.
  std::map<QueueKey, std::uint64_t> newest_by_queue = {};
  // The deliveries of messages that were sent before it started, and the time of the last one.
  std::int64_t backlog = 0;
  std::int64_t backlog_ns = 0;
  bool ordered = false;
  std::vector<std::string> tags = {};  // If it is empty, the consumer wants every tag.

  bool reads(std::string_view of_topic, QueueKey queue) const {
    return topic == of_topic && reaches(queue);
  }
  bool reaches(QueueKey queue) const {
    return broker_group < 0 || broker_group == queue.broker_group;
  }
};

// The queue of a message that a pop consumer gets from its retry topic.
inline constexpr std::int32_t kAnyQueue = -1;

// A message that a consumer was given.
struct DeliveryRecord {
  std::uint32_t consumer = 0;  // An index of History::consumers.
  std::uint64_t key = kNoKey;
  std::int32_t queue_id = 0;
  std::int64_t queue_offset = 0;
  std::int64_t physical_offset = -1;
  std::int64_t at_ns = 0;
  std::int32_t broker_group = 0;
  // How long the record had waited in the client. Meanwhile its offset may have been reused.
  std::int64_t buffered_ns = 0;
  bool unordered = false;  // The client reads a queue with several requests at once.

  std::int64_t pulled_ns() const { return at_ns - buffered_ns; }

  friend bool operator==(const DeliveryRecord&, const DeliveryRecord&) = default;
};

// A line in the books of a consumer that reserves stock for orders. An order is a logical send.
struct LedgerEntry {
  enum class What : std::uint8_t {
    reserved,  // The database has committed a reservation for the order.
    consumed,  // The listener has said CONSUME_SUCCESS: nobody owes it the message again.
  };
  std::uint32_t consumer = 0;  // An index of History::consumers.
  std::uint64_t key = 0;
  What what = What::reserved;
};

// Sends are kept, since only the judge can tell whether one is lost. Deliveries and entries of
// ledgers go to their checkers as they happen.
// An operator has moved a consumer group past all messages.
struct ResetToEnd {
  std::int64_t at_ns = 0;
  // When the newest message of each queue that the group had received by then was sent. The reset
  // does not excuse a message that was acked before that, because the group had passed it already.
  std::map<QueueKey, std::int64_t> reached_ns = {};
  // If true, the reset may not have moved this consumer. It then excuses only the messages after
  // which the consumer has received a later one of their queue.
  bool may_have_missed = false;
};

struct History {
  std::vector<BrokerRecord> brokers;
  std::vector<ProducerRecord> producers;
  std::vector<ConsumerRecord> consumers;
  PackedTable<SendRecord> sends;                               // In the order of their invocation.
  std::map<std::string, std::vector<ResetToEnd>> resets = {};  // By the name of a consumer.

  bool has(std::uint64_t key) const { return key != kNoKey && key <= sends.size(); }
  // Returns none if nobody has sent it.
  std::optional<SendRecord> find(std::uint64_t key) const {
    return has(key) ? std::optional(sends[key - 1]) : std::nullopt;
  }
  std::optional<SendTimes> times_of(std::uint64_t key) const {
    SendTimes buffer;
    return has(key) ? std::optional(sends.get(key - 1, buffer)) : std::nullopt;
  }
  // Returns the sends in their order. It may leave out those that had ended before `time_ns`.
  auto times_since(std::int64_t time_ns) const { return sends.unsettled_at<SendTimes>(time_ns); }
  std::int64_t timeout_ns(const SendTimes& send) const {
    return producers.at(send.producer).timeout_ns;
  }
  // Returns the index of the first consumer of the same consumer group and topic. The checkers use
  // it to identify the group.
  std::uint32_t first_member(std::uint32_t consumer) const {
    const std::string& group = consumers.at(consumer).group;
    if (group.empty()) return consumer;
    std::uint32_t first = 0;
    while (consumers[first].group != group || consumers[first].topic != consumers[consumer].topic)
      ++first;
    return first;
  }
  // Returns the first members of the consumer groups that read a topic.
  std::vector<std::uint32_t> readers_of(std::string_view topic) const {
    std::vector<std::uint32_t> readers;
    for (std::uint32_t i = 0; i < consumers.size(); ++i) {
      if (consumers[i].topic == topic && first_member(i) == i) readers.push_back(i);
    }
    return readers;
  }
  // Returns true if a member of the consumer's group subscribes to the producer's tag.
  bool takes_tag(const ConsumerRecord& consumer, const ProducerRecord& producer) const {
    return std::ranges::any_of(consumers, [&](const ConsumerRecord& member) {
      const bool in_group =
          consumer.group.empty() ? member.name == consumer.name : member.group == consumer.group;
      return in_group && member.topic == consumer.topic &&
             (member.tags.empty() || std::ranges::count(member.tags, producer.tag) > 0);
    });
  }
  // Returns false if the consumer's group lacks the message's tag, or was moved past the message.
  bool wants(std::uint32_t consumer, const SendRecord& send) const {
    const ConsumerRecord& reader = consumers[consumer];
    const auto excuses = [&](const ResetToEnd& reset) {
      const AttemptRecord* const acked = acked_attempt(send);
      if (send.invoked_ns > reset.at_ns) return false;
      if (acked == nullptr) return true;
      const QueueKey queue{group_of(*acked), acked->queue_id};
      const auto has_passed_it = [&](const ConsumerRecord& life) {
        const auto newest = life.newest_by_queue.find(queue);
        return life.name == reader.name && newest != life.newest_by_queue.end() &&
               newest->second > send.key;
      };
      if (reset.may_have_missed && std::ranges::none_of(consumers, has_passed_it)) return false;
      const auto reached = reset.reached_ns.find(queue);
      return reached == reset.reached_ns.end() || send.completed_ns >= reached->second;
    };
    const auto own = resets.find(reader.name);
    return (own == resets.end() || std::ranges::none_of(own->second, excuses)) &&
           (reader.tags.empty() || takes_tag(reader, producers[send.producer]));
  }
  bool has_several_broker_groups() const {
    for (const BrokerRecord& broker : brokers) {
      if (broker.group != 0) return true;
    }
    return false;
  }
  // Whose log an attempt was for.
  std::int32_t group_of(const AttemptRecord& attempt) const {
    if (attempt.broker < 0 || brokers.empty()) return 0;
    return brokers.at(static_cast<std::size_t>(attempt.broker)).group;
  }
  // The attempt that was acknowledged, which is the last one; null if none was.
  static const AttemptRecord* acked_attempt(const SendRecord& send) {
    if (send.outcome != SendOutcome::acked || send.attempts.empty()) return nullptr;
    return &send.attempts.back();
  }
  // In whose log an acknowledged send is.
  std::int32_t group_of(const SendRecord& send) const {
    const AttemptRecord* const acked = acked_attempt(send);
    return acked == nullptr ? 0 : group_of(*acked);
  }
};

}  // namespace drydock::reports
