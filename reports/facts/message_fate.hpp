// Says how far a message has come on its way to a consumer group, or why it has come twice.
#pragma once

#include <span>

#include "reports/record/message_ledger.hpp"

namespace drydock::reports {

// Those up to `not_applied` are in the order of progress.
enum class KeyStage : std::uint8_t {
  never_sent,
  unconfirmed,
  rolled_back,
  lost,
  waiting,
  filtered,
  skipped,
  retrying,
  dead,
  not_applied,
  sent_twice,
  stored_twice,
  retried,
  redelivered,
  delivered_once,
  delivered,
  other_queue,
  unknown,
};

std::string_view name_of(KeyStage stage);
// Completes "3 were ...". It returns an empty string for an unknown name.
std::string_view words_of_stage(std::string_view name);

struct KeyFate {
  KeyStage stage = KeyStage::unknown;
  std::string where;  // A clause.
};

// Says where a message that had no effect has stopped.
KeyFate stop_of(const FollowedMessage& message, const FollowedReader& reader,
                const MessageLedger& ledger, std::span<const BrokerRecord> brokers);
// A consumer can postpone a key by sending it to its own topic again. Returns a clause if it has
// done so, and the key has not come back. `fates` has the stop of each message.
std::optional<std::string> unfinished_return(std::span<const FollowedMessage* const> messages,
                                             const FollowedReader& reader,
                                             std::span<const KeyFate> fates);
// Says why a key has had two effects. One key usually has `usual_messages`.
KeyFate repetition_of(std::span<const FollowedMessage* const> messages,
                      const FollowedReader& reader, std::size_t usual_messages);
// Returns when the group first committed the message without sending it back. A broadcasting
// consumer commits nothing, so its delivery counts.
std::optional<std::int64_t> finished_ns(const FollowedReader& reader,
                                        const FollowedMessage& message);
// Returns the deliveries of the message to this group.
std::vector<MessageEvent> deliveries_to(const FollowedReader& reader,
                                        const FollowedMessage& message);

}  // namespace drydock::reports
