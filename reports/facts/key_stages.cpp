#include "reports/facts/key_stages.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <ranges>

#include "reports/facts/checks.hpp"
#include "reports/facts/key_index.hpp"
#include "reports/facts/message_fate.hpp"

namespace drydock::reports {
namespace {

using KeyMessages = std::vector<const FollowedMessage*>;

// Returns the keys that have come all the way, so that their messages show where a key stands.
std::vector<std::string> arrived_keys(const FactCheck& check, const Facts& facts) {
  std::vector<std::string> keys;
  const Fact& fact = facts.at(check.fact);
  for (const std::size_t index : fact.firsts()) {
    const std::string& key = fact.lines()[index].key;
    if (check.in.empty() || !facts.at(check.in).find(key).empty()) keys.push_back(key);
  }
  return keys;
}

bool has_any_of(const FollowedReader& reader, const std::set<std::string>& programs) {
  return std::ranges::any_of(
      programs, [&](const std::string& name) { return reader.programs.contains(name); });
}

// A part of a longer number does not count.
bool has_text(std::string_view text, std::string_view key) {
  const auto is_digit_at = [text](std::size_t at) {
    return at < text.size() && text[at] >= '0' && text[at] <= '9';
  };
  for (std::size_t at = text.find(key); at != std::string_view::npos; at = text.find(key, at + 1)) {
    if ((at == 0 || !is_digit_at(at - 1)) && !is_digit_at(at + key.size())) return true;
  }
  return false;
}

class KeyTracer {
 public:
  KeyTracer(const StageSources& sources, const FactCheck& check)
      : sources_(sources),
        check_(check),
        arrived_(arrived_keys(check, sources.facts)),
        index_(sources.ledger, arrived_) {
    for (const FollowedReader& reader : sources.ledger.readers) {
      if (index_.carriers().contains(reader.topic)) readers_.push_back(&reader);
    }
    targets_ = readers_;
    narrow([&](const FollowedReader* reader) { return has_any_of(*reader, sources.workers); });
  }

  KeyFate trace(FailedKey& failed) const {
    for (const auto& [topic, carrier] : index_.carriers()) add_messages(topic, failed);
    std::ranges::sort(failed.messages);
    const std::set<std::string> sharing = index_.sharing_topics_of(failed.key);
    if (failed.messages.empty() && !sharing.empty()) return fate_in_topics(sharing, failed);
    if (targets_.empty()) {
      return failed.messages.empty() && index_.has_learned() && check_.kind == CheckKind::every &&
                     sources_.ledger.undecoded.empty()
                 ? unless_mentioned({KeyStage::never_sent, "no message had it"}, failed, nullptr)
                 : KeyFate{KeyStage::unknown, why_untraced()};
    }
    std::vector<KeyFate> fates;
    for (const FollowedReader* const reader : targets_)
      fates.push_back(unless_mentioned(fate_at(*reader, failed, 0), failed, reader));
    return agreed(fates, "the check may be about any of several consumer groups");
  }

  // A key that a consumer prints has arrived already, so only the other programs rely on a send.
  std::int64_t count_unconfirmed() const {
    const std::span<const FactLine> lines = sources_.facts.at(check_.fact).lines();
    const auto prints_it = [&lines](const FollowedReader* reader) {
      return reader->programs.contains(lines.front().program);
    };
    if (lines.empty() || std::ranges::any_of(readers_, prints_it)) return 0;
    const auto is_safe = [](const FollowedMessage* message) {
      return message->is_acked() || message->is_committed();
    };
    return std::ranges::count_if(arrived_, [&](const std::string& key) {
      return std::ranges::any_of(targets_, [&](const FollowedReader* reader) {
        const KeyMessages messages = messages_of(reader->topic, key).value_or(KeyMessages());
        return !messages.empty() && std::ranges::none_of(messages, is_safe);
      });
    });
  }

 private:
  void add_messages(const std::string& topic, FailedKey& failed) const {
    for (const std::size_t index : index_.find(topic, failed.key).value_or(std::set<std::size_t>()))
      failed.messages.push_back(index + 1);
  }

  KeyFate fate_in_topics(const std::set<std::string>& topics, FailedKey& failed) const {
    std::vector<const FollowedReader*> readers;
    for (const std::string& topic : topics) add_messages(topic, failed);
    for (const FollowedReader& reader : sources_.ledger.readers) {
      if (topics.contains(reader.topic)) readers.push_back(&reader);
    }
    const auto is_worker = [this](const FollowedReader* reader) {
      return has_any_of(*reader, sources_.workers);
    };
    if (std::ranges::any_of(readers, is_worker)) std::erase_if(readers, std::not_fn(is_worker));
    if (readers.empty() || topics.size() > 1)
      return {KeyStage::unknown, fmt::format("it was sent to {}{}", fmt::join(topics, " and "),
                                             readers.empty() ? ", which no program consumes" : "")};
    std::vector<KeyFate> fates;
    for (const FollowedReader* const reader : readers) fates.push_back(fate_at(*reader, failed, 0));
    return agreed(fates);
  }

  // The key may have taken a way that too few keys take to be learned.
  KeyFate unless_mentioned(KeyFate fate, const FailedKey& failed,
                           const FollowedReader* reader) const {
    if (fate.stage != KeyStage::never_sent && fate.stage != KeyStage::not_applied) return fate;
    for (const std::size_t index : index_.mentions_of(failed.key)) {
      const FollowedMessage& message = sources_.ledger.messages[index];
      if (fate.stage == KeyStage::never_sent ||
          (reader != nullptr && reader->programs.contains(message.program)))
        return {KeyStage::unknown, fmt::format("{}, but {} sent its text to {}", fate.where,
                                               message.program, message.topic)};
    }
    if (fate.stage != KeyStage::never_sent) return fate;
    for (const FollowedMessage* const message : without_key()) {
      if (has_text(message->body, failed.key))
        return {
            KeyStage::unknown,
            fmt::format("a message to {} has its text, but in another format than the other keys",
                        message->topic)};
    }
    return fate;
  }

  // Returns the messages of the carriers in which no key of the check was found.
  const KeyMessages& without_key() const {
    if (without_key_) return *without_key_;
    std::set<std::size_t> found;
    for (const FactLine& line : sources_.facts.at(check_.fact).lines()) {
      for (const auto& [topic, carrier] : index_.carriers())
        found.merge(index_.find(topic, line.key).value_or(std::set<std::size_t>()));
    }
    KeyMessages& others = without_key_.emplace();
    for (std::size_t index = 0; const FollowedMessage& message : sources_.ledger.messages) {
      if (!found.contains(index++) && index_.carriers().contains(message.topic))
        others.push_back(&message);
    }
    return others;
  }

  void narrow(const auto& is_wanted) {
    if (std::ranges::any_of(targets_, is_wanted)) std::erase_if(targets_, std::not_fn(is_wanted));
  }

  std::string why_untraced() const {
    if (!sources_.ledger.undecoded.empty()) return "some traffic could not be decoded";
    return sources_.ledger.messages.empty()
               ? "no message was seen"
               : "too few of the check's keys were found as text in a consumed topic";
  }

  std::optional<KeyMessages> messages_of(const std::string& topic, const std::string& key) const {
    const std::optional<std::set<std::size_t>> found = index_.find(topic, key);
    if (!found) return std::nullopt;
    KeyMessages messages;
    for (const std::size_t index : *found) messages.push_back(&sources_.ledger.messages[index]);
    return messages;
  }

  static KeyFate agreed(const std::vector<KeyFate>& fates,
                        const char* otherwise = "its ways differ") {
    if (std::ranges::count(fates, fates.front().stage, &KeyFate::stage) == std::ssize(fates)) {
      std::set<std::string> clauses;
      for (const KeyFate& fate : fates) clauses.insert(fate.where);
      return {fates.front().stage, fmt::format("{}", fmt::join(clauses, ", and "))};
    }
    std::vector<std::string> all;
    for (const KeyFate& fate : fates)
      all.push_back(fmt::format("{}: {}", words_of_stage(name_of(fate.stage)), fate.where));
    return {KeyStage::unknown, fmt::format("{} ({})", otherwise, fmt::join(all, "; "))};
  }

  KeyFate fate_at(const FollowedReader& reader, const FailedKey& failed, std::size_t depth) const {
    const std::optional<KeyMessages> messages = messages_of(reader.topic, failed.key);
    if (!messages)
      return {KeyStage::unknown,
              "several parts of a message can be its key, so put it into the message's keys"};
    const auto carrier = index_.carriers().find(reader.topic);
    const std::size_t usual =
        carrier == index_.carriers().end() ? 1 : carrier->second.usual_messages;
    if (check_.kind == CheckKind::once)
      return repetition_at(reader, *messages, usual, failed, depth);
    if (messages->empty()) {
      if (!sources_.ledger.undecoded.empty()) return {KeyStage::unknown, why_untraced()};
      return fate_before(reader.topic, failed, depth)
          .value_or(
              KeyFate{KeyStage::never_sent, fmt::format("no message to {} had it", reader.topic)});
    }
    if (check_.kind == CheckKind::in_order)
      return fate_of_late_key(*messages->front(), reader, failed);
    if (check_.kind == CheckKind::only) return fate_of_unexpected_key(*messages->front(), reader);
    std::vector<KeyFate> fates;
    for (const FollowedMessage* const message : *messages)
      fates.push_back(stop_of(*message, reader, sources_.ledger, sources_.brokers));
    // If one message is enough, the others repeat it. Otherwise any of them can be the needed one.
    KeyFate fate = usual == 1 ? std::ranges::max(fates, {}, &KeyFate::stage) : agreed(fates);
    if (fates.size() < usual && fate.stage != KeyStage::unknown)
      return {KeyStage::unknown, fate.where + ", but most keys have more messages"};
    if (fate.stage == KeyStage::not_applied) {
      if (const std::optional<std::string> clause = unfinished_return(*messages, reader, fates))
        return {KeyStage::unknown, fmt::format("{}, but {}", fate.where, *clause)};
    }
    if (fate.stage >= KeyStage::lost) return fate;
    // A failed send is the sender's mistake only if it has ended its work on the earlier message.
    const std::optional<KeyFate> earlier = fate_before(reader.topic, failed, depth);
    return earlier && earlier->stage != KeyStage::not_applied ? *earlier : fate;
  }

  KeyFate repetition_at(const FollowedReader& reader, const KeyMessages& messages,
                        std::size_t usual, const FailedKey& failed, std::size_t depth) const {
    const std::optional<KeyFate> earlier =
        messages.size() > 1 ? fate_before(reader.topic, failed, depth) : std::nullopt;
    if (!earlier || earlier->stage >= KeyStage::delivered_once)
      return repetition_of(messages, reader, usual);
    KeyFate fate = repetition_of(messages, reader, 1);
    if (fate.stage == KeyStage::sent_twice) fate.where += "; one step earlier, " + earlier->where;
    return fate;
  }

  // Returns the fate at the previous step, if the topic's sender gets its keys from another topic.
  std::optional<KeyFate> fate_before(const std::string& topic, const FailedKey& failed,
                                     std::size_t depth) const {
    const auto carrier = index_.carriers().find(topic);
    if (carrier == index_.carriers().end() || depth >= readers_.size() ||
        (check_.kind != CheckKind::every && check_.kind != CheckKind::once))
      return std::nullopt;
    std::vector<KeyFate> fates;
    for (const FollowedReader* const earlier : readers_) {
      if (earlier->topic != topic && has_any_of(*earlier, carrier->second.senders))
        fates.push_back(fate_at(*earlier, failed, depth + 1));
    }
    return fates.empty() ? std::nullopt : std::optional(agreed(fates));
  }

  static KeyFate fate_of_unexpected_key(const FollowedMessage& message,
                                        const FollowedReader& reader) {
    if (deliveries_to(reader, message).empty())
      return {KeyStage::unknown, "no delivery to " + reader.group + " was seen"};
    return {KeyStage::delivered, fmt::format("{} sent it, and got {}SEND_OK", message.program,
                                             message.is_acked() ? "" : "no ")};
  }

  KeyFate fate_of_late_key(const FollowedMessage& message, const FollowedReader& reader,
                           const FailedKey& failed) const {
    const KeyMessages later = messages_of(reader.topic, failed.after).value_or(KeyMessages());
    const std::vector<MessageEvent> own = deliveries_to(reader, message);
    const std::vector<MessageEvent> other =
        later.empty() ? std::vector<MessageEvent>() : deliveries_to(reader, *later.front());
    if (own.empty() || other.empty())
      return {KeyStage::unknown, "no delivery to " + reader.group + " was seen"};
    if (own.size() > 1) return repetition_of(std::array{&message}, reader, 1);
    if (own.front().queue != other.front().queue)
      return {KeyStage::other_queue, "RocketMQ keeps the order only within a queue"};
    return {KeyStage::delivered, fmt::format("it has the offset {}, and the later key has {}",
                                             own.front().queue_offset, other.front().queue_offset)};
  }

  const StageSources& sources_;
  const FactCheck& check_;
  std::vector<std::string> arrived_;
  KeyIndex index_;
  mutable std::optional<KeyMessages> without_key_;
  std::vector<const FollowedReader*> readers_;  // Those of the topics that carry the keys.
  std::vector<const FollowedReader*> targets_;  // Those of them that the check is about.
};

std::int64_t longest_delay_to(const FollowedReader& reader, const MessageLedger& ledger) {
  std::int64_t first_delivery_ns = INT64_MAX;
  for (const FollowedMessage& message : ledger.messages) {
    for (const MessageEvent& delivery : deliveries_to(reader, message))
      first_delivery_ns = std::min(first_delivery_ns, delivery.at_ns);
  }
  std::int64_t longest_ns = -1;
  for (const FollowedMessage& message : ledger.messages) {
    if (message.topic != reader.topic || message.is_deferred()) continue;
    if (const std::optional<std::int64_t> end_ns = finished_ns(reader, message))
      longest_ns = std::max(
          longest_ns, *end_ns - std::max(message.attempts.front().sent_ns, first_delivery_ns));
  }
  return longest_ns;
}

}  // namespace

void add_stages(const StageSources& sources, CheckReport& report) {
  const bool is_every = report.check.kind == CheckKind::every;
  if (!sources.brokers.empty() && (report.failed > 0 || is_every)) {
    const KeyTracer tracer(sources, report.check);
    for (FailedKey& failed : report.keys) {
      const KeyFate fate = tracer.trace(failed);
      ++report.stages[failed.stage = name_of(fate.stage)];
      failed.where = fate.where;
    }
    if (is_every) report.unconfirmed = tracer.count_unconfirmed();
  }
  report.keys.resize(std::min(report.keys.size(), kFailedKeysListed));
}

MessageCounts counts_of(const MessageLedger& ledger) {
  const auto count = [&ledger](const auto& holds) -> std::int64_t {
    return std::ranges::count_if(ledger.messages, holds);
  };
  const auto count_with = [&count](MessageEvent::Kind kind) {
    return count([kind](const FollowedMessage& message) { return message.has(kind); });
  };
  const auto is_dead_letter = [](const FinalPlace& place) {
    return place.topic.starts_with("%DLQ%");
  };
  std::int64_t longest_delay_ns = -1;
  for (const FollowedReader& reader : ledger.readers)
    longest_delay_ns = std::max(longest_delay_ns, longest_delay_to(reader, ledger));
  return {.sent = std::ssize(ledger.messages),
          .acknowledged = count(&FollowedMessage::is_acked),
          .one_way = count(&FollowedMessage::is_one_way),
          .stored = count([](const FollowedMessage& each) { return !each.places.empty(); }),
          .delivered = count_with(MessageEvent::Kind::delivered),
          .committed = count_with(MessageEvent::Kind::committed),
          .retried = count_with(MessageEvent::Kind::sent_back),
          .dead = count([&](const FollowedMessage& each) {
            return std::ranges::any_of(each.places, is_dead_letter);
          }),
          .longest_delay_ns = longest_delay_ns,
          .undecoded = ledger.undecoded};
}

}  // namespace drydock::reports
