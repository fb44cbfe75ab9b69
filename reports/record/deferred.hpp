// What is recorded about messages that reach a consumer later: retries of failed messages, delayed
// messages, transactions and popped messages.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace drydock::reports {

// A message counts as lost when it is overdue by this time, and its broker has been idle as long.
inline constexpr std::int64_t kOverdueMs = 30'000;

// It stands for a wait that has no known end. It is above any limit, and can still be summed.
inline constexpr std::int64_t kOpenEndedNs = std::int64_t{7} * 86'400 * 1'000'000'000;

// The messages that were due when the load ended, and that a consumer group never got.
struct AwaitedMessages {
  std::int64_t count = 0;
  std::int64_t lateness_bound_ns = 0;  // The lateness that they could still reach.

  friend bool operator==(const AwaitedMessages&, const AwaitedMessages&) = default;
};

// A record that a broker keeps in one of its own topics, or has moved from there to a client's
// topic. FinalStore::copies has the same record under the same group and offset.
struct DeferredRecord {
  enum class Kind : std::uint8_t {
    scheduled,    // It waits in the queue of its delay level.
    half,         // It waits for the end of its transaction.
    op,           // It is no message. It ends transactions, or records a pop, an ACK or an event.
    discarded,    // It is a half message that the broker has stopped checking.
    retry,        // It is in a consumer group's retry topic.
    dead_letter,  // It is in a consumer group's dead-letter topic.
    released,     // It is a delayed or committed message in the topic to which it was sent.
    timed,        // It waits in the timer wheel.
  };
  Kind kind = Kind::scheduled;
  std::int32_t group = 0;  // The broker group.
  std::int64_t physical_offset = 0;
  std::string consumer_group = {};  // Empty unless a consumer group has failed on the message.
  std::int32_t reconsume_times = 0;
  std::int64_t age_ms = 0;                      // By the broker's clock, when the log was read.
  std::vector<std::int64_t> ended_halves = {};  // The queue offsets that an op names.
  // For the checkpoint of a pop whose revival has failed, the time since the next attempt was due.
  // It is negative while the broker is still waiting.
  std::optional<std::int64_t> revival_overdue_ms = std::nullopt;
};

// Except for the first three, the figures count each message once per consumer group.
struct RetryReport {
  std::int64_t failures = 0;
  std::int64_t sent_back = 0;
  std::int64_t redelivered = 0;
  std::int64_t succeeded = 0;
  std::int64_t waiting = 0;
  std::int64_t dead_letters = 0;
  std::int64_t lost = 0;

  friend bool operator==(const RetryReport&, const RetryReport&) = default;
};

struct DelayReport {
  std::int64_t waiting = 0;
  std::int64_t early = 0;
  std::int64_t stranded = 0;                // Stored, but the broker will never move them on.
  std::optional<std::int64_t> lateness_ns;  // The maximum. It is unset if none was delivered.
  std::int64_t held_ns = 0;  // The longest time that a broker kept a due message, unless stranded.
  AwaitedMessages awaited = {};

  friend bool operator==(const DelayReport&, const DelayReport&) = default;
};

struct TransactionReport {
  std::int64_t checks = 0;
  std::int64_t rolled_back = 0;
  std::int64_t leaked = 0;
  std::int64_t waiting = 0;
  std::int64_t stranded = 0;
  std::optional<std::int64_t> lateness_ns;
  AwaitedMessages awaited = {};

  friend bool operator==(const TransactionReport&, const TransactionReport&) = default;
};

// The figures are summed over the consumer groups.
// It begins the part of a run's note that has the error of a pop.
inline constexpr const char* kFailedPopNote = "the last pop failed: ";

struct PopReport {
  std::int64_t processed = 0;
  std::int64_t returned = 0;
  std::int64_t repeated = 0;
  std::int64_t waiting = 0;
  std::int64_t early = 0;
  std::int64_t lost = 0;
  std::optional<std::int64_t> lateness_ns;

  friend bool operator==(const PopReport&, const PopReport&) = default;
};

// A part is unset if the drill has no such workload. reports/expect/metrics.cpp defines the
// figures.
struct DeferredReport {
  std::optional<RetryReport> retries;
  std::optional<DelayReport> delays;
  std::optional<TransactionReport> transactions;
  std::optional<PopReport> pops;
  // The timed and popped messages that are still waiting. The store does not show whether they will
  // come, so they make the run inconclusive.
  std::int64_t undecided = 0;

  friend bool operator==(const DeferredReport&, const DeferredReport&) = default;
};

}  // namespace drydock::reports
