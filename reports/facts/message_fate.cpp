#include "reports/facts/message_fate.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "reports/record/numbers.hpp"

namespace drydock::reports {
namespace {

using FateEvent = MessageEvent::Kind;

constexpr auto kKeyStages = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"never-sent", "never sent"},
    {"unconfirmed", "sent without SEND_OK, and not stored"},
    {"rolled-back", "in a transaction that was not committed"},
    {"lost", "lost by the broker"},
    {"waiting", "stored, but not delivered"},
    {"filtered", "excluded by the consumer's filter"},
    {"skipped", "skipped by the consumer's offset"},
    {"retrying", "sent back for a retry that did not come"},
    {"dead", "moved to the dead-letter topic"},
    {"not-applied", "delivered but not applied"},
    {"sent-twice", "sent again with a new message id"},
    {"stored-twice", "stored twice with the same message id"},
    {"retried", "sent back by the consumer, and retried"},
    {"redelivered", "delivered again"},
    {"delivered-once", "delivered only once"},
    {"delivered", "delivered as sent"},
    {"other-queue", "in another queue than a later key"},
    {"unknown", "not traced"},
});
static_assert(kKeyStages.size() == static_cast<std::size_t>(KeyStage::unknown) + 1);

const char* answer_words(const WireAttempt& attempt) {
  constexpr std::int32_t kFirstUnsafeCode = 10;
  constexpr std::array kUnsafe = {"got FLUSH_DISK_TIMEOUT", "got SLAVE_NOT_AVAILABLE",
                                  "got FLUSH_SLAVE_TIMEOUT"};
  if (attempt.end == WireAttempt::End::one_way) return "was one-way";
  if (attempt.end != WireAttempt::End::answered) return "got no answer";
  const auto index = static_cast<std::size_t>(attempt.code - kFirstUnsafeCode);
  return index < kUnsafe.size() ? kUnsafe.at(index) : "was refused";
}

// Returns the fate if the consumer has ended its work on the message, or has given it back.
std::optional<KeyFate> stop_in_consumer(const FollowedMessage& message,
                                        const FollowedReader& reader) {
  std::set<std::int32_t> sent_back;  // Their reconsume times.
  const MessageEvent* last = nullptr;
  for (const MessageEvent& event : message.events) {
    if (!reader.has(event)) continue;
    if (event.kind == FateEvent::sent_back) sent_back.insert(event.reconsume_times);
    if (event.kind == FateEvent::committed && !sent_back.contains(event.reconsume_times)) {
      // The Go client takes a refusal of that request for a success.
      if (event.asks_for_retry) {
        return KeyFate{KeyStage::retrying,
                       fmt::format("no broker confirmed the request of {} for a retry, but its "
                                   "client committed the offset at {}",
                                   event.program, duration_text(event.at_ns))};
      }
      return KeyFate{
          KeyStage::not_applied,
          fmt::format("{} committed its offset at {}{}", event.program, duration_text(event.at_ns),
                      sent_back.empty() ? "" : ", after it had got a retry")};
    }
    if (event.kind != FateEvent::committed) last = &event;
  }
  if (std::ranges::count(message.places, "%DLQ%" + reader.group, &FinalPlace::topic) > 0)
    return KeyFate{KeyStage::dead, "it is in %DLQ%" + reader.group};
  if (last == nullptr || (last->kind != FateEvent::sent_back && !last->is_retry))
    return std::nullopt;
  if (last->kind == FateEvent::delivered) {
    return KeyFate{KeyStage::not_applied, fmt::format("{} got its retry at {}", last->program,
                                                      duration_text(last->at_ns))};
  }
  return KeyFate{KeyStage::retrying,
                 fmt::format("{} sent it back at {}", last->program, duration_text(last->at_ns))};
}

KeyFate stop_in_queue(const FollowedMessage& message, const FollowedReader& reader,
                      const FinalPlace& place) {
  const std::vector<MessageEvent> deliveries = deliveries_to(reader, message);
  if (!deliveries.empty()) {
    return {KeyStage::not_applied,
            fmt::format("{} got it at {}, and committed no offset after it",
                        deliveries.back().program, duration_text(deliveries.back().at_ns))};
  }
  const std::string at = fmt::format("it is in queue {} of {} at offset {}", place.queue.queue_id,
                                     place.topic, place.queue_offset);
  if (!reader.surely_wants(message)) {
    return {reader.has_unknown_filter ? KeyStage::unknown : KeyStage::filtered,
            fmt::format("{}, and the group {} has a filter", at, reader.group)};
  }
  const auto position = reader.positions.find(place.queue);
  if (position == reader.positions.end() || position->second <= place.queue_offset)
    return {KeyStage::waiting,
            fmt::format("{}, which the group {} has not reached", at, reader.group)};
  if (reader.filters.size() > 1)
    return {KeyStage::unknown,
            fmt::format("{}, and the group {} has used different filters", at, reader.group)};
  return {KeyStage::skipped,
          fmt::format("{}, and the group {} is at {}", at, reader.group, position->second)};
}

std::string times_text(std::span<const std::int64_t> times_ns) {
  constexpr std::size_t kTimesListed = 4;
  if (times_ns.size() > kTimesListed) {
    return fmt::format("{} times from {} to {}", times_ns.size(), duration_text(times_ns.front()),
                       duration_text(times_ns.back()));
  }
  std::vector<std::string> texts;
  for (const std::int64_t at_ns : times_ns) texts.push_back(duration_text(at_ns));
  return "at " + in_a_list(texts);
}

std::vector<std::int64_t> times_of(std::span<const MessageEvent> events, FateEvent kind) {
  std::vector<std::int64_t> times_ns;
  for (const MessageEvent& event : events) {
    if (event.kind == kind) times_ns.push_back(event.at_ns);
  }
  return times_ns;
}

// Says who has made the attempts, and when.
std::string sends_text(std::span<const WireAttempt> attempts) {
  std::vector<std::string> senders;
  std::vector<std::int64_t> sent_ns;
  for (const WireAttempt& attempt : attempts) {
    if (std::ranges::count(senders, attempt.program) == 0) senders.push_back(attempt.program);
    sent_ns.push_back(attempt.sent_ns);
  }
  return fmt::format("{} sent it {}", in_a_list(senders),
                     sent_ns.size() == 1 ? "only once" : times_text(sent_ns));
}

std::string end_of_transaction(const FollowedMessage& message) {
  const auto rollbacks = times_of(message.events, FateEvent::transaction_rolled_back);
  if (rollbacks.empty()) return ", and no commit followed";
  const auto checks = times_of(message.events, FateEvent::transaction_checked);
  const bool was_asked = !checks.empty() && checks.front() <= rollbacks.front();
  return fmt::format(", and it was rolled back at {}{}", duration_text(rollbacks.front()),
                     was_asked ? ", after the broker had asked about it" : "");
}

// Names each step that can have made a second record of the message.
std::string origins_of_copies(const FollowedMessage& message) {
  const bool is_sent_once = message.attempts.size() == 1;
  std::string text = sends_text(message.attempts);
  const auto commits = times_of(message.events, FateEvent::transaction_committed);
  const auto checks = times_of(message.events, FateEvent::transaction_checked);
  if (commits.size() > 1) {
    text += "; its transaction was committed " + times_text(commits);
    if (!checks.empty()) text += ", and the broker asked about it " + times_text(checks);
  } else if (message.delay_level > 0 || message.delay_ms > 0) {
    text += is_sent_once ? ", and the broker released the delayed message again"
                         : ", and a broker can also release a delayed message again";
  }
  return text;
}

KeyFate repetition_in(const FollowedMessage& message, const FollowedReader& reader,
                      std::span<const MessageEvent> deliveries) {
  const std::string got = fmt::format("{} got it {}", reader.group,
                                      times_text(times_of(deliveries, FateEvent::delivered)));
  const auto is_sent_back = [&reader](const MessageEvent& each) {
    return each.kind == FateEvent::sent_back && reader.has(each);
  };
  if (std::ranges::any_of(message.events, is_sent_back)) return {KeyStage::retried, got};
  const auto is_first_record = [&first = deliveries.front()](const MessageEvent& each) {
    return each.is_popped || (each.queue == first.queue && each.queue_offset == first.queue_offset);
  };
  if (std::ranges::all_of(deliveries, is_first_record)) return {KeyStage::redelivered, got};
  return {KeyStage::stored_twice, fmt::format("{}; {}", got, origins_of_copies(message))};
}

}  // namespace

std::string_view name_of(KeyStage stage) {
  return kKeyStages.at(static_cast<std::size_t>(stage)).first;
}

std::string_view words_of_stage(std::string_view name) {
  const auto* const found =
      std::ranges::find(kKeyStages, name, [](const auto& each) { return each.first; });
  return found == kKeyStages.end() ? "" : found->second;
}

std::vector<MessageEvent> deliveries_to(const FollowedReader& reader,
                                        const FollowedMessage& message) {
  std::vector<MessageEvent> deliveries;
  std::ranges::copy_if(message.events, std::back_inserter(deliveries),
                       [&reader](const MessageEvent& each) {
                         return each.kind == FateEvent::delivered && reader.has(each);
                       });
  return deliveries;
}

std::optional<std::int64_t> finished_ns(const FollowedReader& reader,
                                        const FollowedMessage& message) {
  std::set<std::int32_t> sent_back;  // Their reconsume times.
  for (const MessageEvent& event : message.events) {
    if (!reader.has(event)) continue;
    if (event.kind == FateEvent::sent_back) sent_back.insert(event.reconsume_times);
    if (event.kind == (reader.is_broadcast ? FateEvent::delivered : FateEvent::committed) &&
        !sent_back.contains(event.reconsume_times))
      return event.at_ns;
  }
  return std::nullopt;
}

KeyFate stop_of(const FollowedMessage& message, const FollowedReader& reader,
                const MessageLedger& ledger, std::span<const BrokerRecord> brokers) {
  if (const std::optional<KeyFate> fate = stop_in_consumer(message, reader)) {
    // A client applies its own filter too, before the listener.
    if (fate->stage != KeyStage::not_applied || reader.filters.size() < 2) return *fate;
    return {KeyStage::unknown, fmt::format("{}, and the group {} has used different filters",
                                           fate->where, reader.group)};
  }
  const auto place = std::ranges::find(message.places, message.topic, &FinalPlace::topic);
  if (place != message.places.end()) return stop_in_queue(message, reader, *place);
  const auto acked = std::ranges::find_if(message.attempts, &WireAttempt::is_acked);
  const WireAttempt& attempt = acked == message.attempts.end() ? message.attempts.back() : *acked;
  const std::string send =
      fmt::format("the send of {} at {} {}", message.program, duration_text(attempt.sent_ns),
                  attempt.is_acked() ? "got SEND_OK" : answer_words(attempt));
  if (message.is_transactional && !message.is_committed() && attempt.is_acked())
    return {KeyStage::rolled_back, send + end_of_transaction(message)};
  const BrokerRecord& broker = brokers[static_cast<std::size_t>(attempt.broker)];
  const auto group = static_cast<std::size_t>(broker.group);
  if (group >= ledger.stores_read.size() || !ledger.stores_read[group])
    return {KeyStage::unknown, send + ", and the store could not be read"};
  if (!message.places.empty() && message.is_deferred()) {
    if (message.is_transactional && !message.is_committed())
      return {KeyStage::rolled_back, send + end_of_transaction(message)};
    return {KeyStage::waiting,
            fmt::format("{}, and it is still in {}", send, message.places.back().topic)};
  }
  if (!attempt.is_acked()) return {KeyStage::unconfirmed, send};
  return {KeyStage::lost, fmt::format("{} from {}", send, broker.name)};
}

std::optional<std::string> unfinished_return(std::span<const FollowedMessage* const> messages,
                                             const FollowedReader& reader,
                                             std::span<const KeyFate> fates) {
  std::int64_t received_ns = INT64_MAX;
  for (const FollowedMessage* const message : messages) {
    for (const MessageEvent& delivery : deliveries_to(reader, *message))
      received_ns = std::min(received_ns, delivery.at_ns);
  }
  for (std::size_t index = 0; index < messages.size(); ++index) {
    const WireAttempt& last = messages[index]->attempts.back();
    const std::vector<MessageEvent> deliveries = deliveries_to(reader, *messages[index]);
    if (!reader.programs.contains(last.program) || last.sent_ns < received_ns) continue;
    if (deliveries.empty()) {
      return fmt::format("{} also sent the key again, and that message was {}: {}", last.program,
                         words_of_stage(name_of(fates[index].stage)), fates[index].where);
    }
    if (deliveries.back().at_ns <= last.sent_ns) {
      return fmt::format("{} also sent the message again at {}, and did not get it back",
                         last.program, duration_text(last.sent_ns));
    }
  }
  return std::nullopt;
}

KeyFate repetition_of(std::span<const FollowedMessage* const> messages,
                      const FollowedReader& reader, std::size_t usual_messages) {
  std::vector<WireAttempt> sends;
  std::optional<KeyFate> again;
  for (const FollowedMessage* const message : messages) {
    const std::vector<MessageEvent> deliveries = deliveries_to(reader, *message);
    if (deliveries.empty()) continue;
    sends.push_back(message->attempts.front());
    if (deliveries.size() > 1) again = repetition_in(*message, reader, deliveries);
  }
  if (sends.empty()) return {KeyStage::unknown, "no delivery to " + reader.group + " was seen"};
  const std::string sent = sends_text(sends);
  if (sends.size() <= usual_messages) {
    if (again) return *again;
    if (sends.size() > 1)
      return {KeyStage::unknown, sent + ", but most keys have several messages"};
    return {KeyStage::delivered_once, reader.group + " got no message with it twice"};
  }
  const auto has_no_id = [](const FollowedMessage* message) { return message->id.empty(); };
  if (std::ranges::any_of(messages, has_no_id))
    return {KeyStage::unknown,
            sent + " without a message id, so its code or its client has repeated it"};
  // A consumer that postpones a key with a new message may have applied only that one.
  const auto is_from_consumer = [&](const WireAttempt& send) {
    return send.program != sends.front().program && reader.programs.contains(send.program);
  };
  if (again && std::ranges::any_of(sends, is_from_consumer))
    return {KeyStage::unknown, fmt::format("{}, and one of these messages was {}: {}", sent,
                                           words_of_stage(name_of(again->stage)), again->where)};
  return {KeyStage::sent_twice, sent};
}

}  // namespace drydock::reports
