// The ledger: what the simulated network has shown of each message of the user's programs.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "reports/record/history.hpp"

namespace drydock::reports {

// One request that carried a message.
struct WireAttempt {
  enum class End : std::uint8_t { open, answered, broken, closed, sender_died, one_way };

  std::int64_t sent_ns = 0;
  std::int32_t broker = 0;  // An index of History::brokers.
  std::uint32_t address = 0;
  std::int32_t queue_id = 0;
  std::string program = {};  // A consumer can send a message again without a new id.
  End end = End::open;
  std::int64_t ended_ns = -1;
  // The rest is from the answer, once the program has read it.
  std::int32_t code = -1;
  std::string remark = {};
  std::int64_t physical_offset = -1;

  bool is_acked() const { return code == 0; }
};

// Something that a program did with a message after its send.
struct MessageEvent {
  enum class Kind : std::uint8_t {
    delivered,
    committed,  // The incarnation that received it has committed an offset beyond it.
    sent_back,  // A broker has accepted it for a retry, or as a dead letter.
    transaction_checked,
    transaction_committed,
    transaction_rolled_back,
  };

  Kind kind = Kind::delivered;
  std::int64_t at_ns = 0;
  std::string program;
  // The rest describes the delivery. The events of a transaction have none.
  std::string group = {};
  QueueKey queue = {};
  std::int64_t queue_offset = 0;
  std::int64_t physical_offset = -1;
  std::int32_t reconsume_times = 0;
  bool is_retry = false;  // It came from a retry topic.
  bool is_popped = false;
  bool asks_for_retry = false;  // Its receiver has tried to send it back, with or without success.
};

// A record of a message that a queue of the final store leads to.
struct FinalPlace {
  std::string topic;  // It can be one of the broker's own.
  QueueKey queue;
  std::int64_t queue_offset = 0;
};

struct FollowedMessage {
  std::string program;
  std::string topic;
  std::string id;          // Its UNIQ_KEY, or empty.
  std::string properties;  // As on the wire.
  std::string body;        // Its first part, after decompression. It is empty for LZ4 and ZSTD.
  std::int64_t body_bytes = 0;
  std::int32_t tag_code = 0;
  bool is_transactional = false;
  std::int32_t delay_level = 0;
  std::int64_t delay_ms = 0;
  std::vector<WireAttempt> attempts = {};  // There is at least one.
  std::vector<MessageEvent> events = {};   // In the order of time.
  std::vector<FinalPlace> places = {};

  bool is_one_way() const { return attempts.front().end == WireAttempt::End::one_way; }
  bool is_deferred() const { return delay_level > 0 || delay_ms > 0 || is_transactional; }
  bool is_acked() const { return std::ranges::any_of(attempts, &WireAttempt::is_acked); }
  bool has(MessageEvent::Kind kind) const {
    return std::ranges::count(events, kind, &MessageEvent::kind) > 0;
  }
  // A commit wins if it has taken effect, even if a later answer to a check contradicts it.
  bool is_committed() const {
    bool committed = false;
    for (const MessageEvent& event : events) {
      if (event.kind == MessageEvent::Kind::transaction_committed) committed = true;
      if (event.kind == MessageEvent::Kind::transaction_rolled_back) committed = false;
    }
    return committed ||
           (has(MessageEvent::Kind::transaction_committed) && has(MessageEvent::Kind::delivered));
  }
};

// What a consumer group has asked of one topic.
struct FollowedReader {
  struct Start {
    std::int64_t at_ns = 0;
    std::int64_t queue_offset = 0;
  };

  std::string group;
  std::string topic;
  bool is_broadcast = false;                          // It then stands for one program.
  std::map<std::string, std::int64_t> programs = {};  // When each one first asked.
  std::set<std::int32_t> tag_codes = {};              // If it is empty, any tag is wanted.
  bool has_unknown_filter = false;                    // An SQL expression is not evaluated.
  std::set<std::set<std::int32_t>> filters = {};      // Each that a member has used.
  std::map<QueueKey, Start> starts = {};
  std::map<QueueKey, std::int64_t> positions = {};  // The offset of the latest pull.

  bool has(const MessageEvent& event) const {
    return event.group == group && programs.contains(event.program);
  }
  bool surely_wants(const FollowedMessage& message) const {
    return !has_unknown_filter && (tag_codes.empty() || tag_codes.contains(message.tag_code));
  }
};

struct MessageLedger {
  // In the order of their first attempts. A message's number is its index plus one.
  std::vector<FollowedMessage> messages;
  std::vector<FollowedReader> readers;
  // For each program whose traffic to a broker could not be decoded, what it seems to be.
  std::map<std::string, std::string> undecoded;
  std::vector<bool> stores_read;  // By broker group. FollowedMessage::places has their records.
};

}  // namespace drydock::reports
