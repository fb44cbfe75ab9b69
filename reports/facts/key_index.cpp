#include "reports/facts/key_index.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace drydock::reports {
namespace {

constexpr std::size_t kLearnedKeysMax = 200;
// Fewer keys could match by chance.
constexpr std::size_t kLearnedKeysMin = 3;
constexpr std::size_t kCoveragePercentMin = 90;
// The property in which an application declares what a message is about.
constexpr std::string_view kSlotOfMessageKeys = "false KEYS\x01";

bool is_digit_of_word(char c) { return c >= '0' && c <= '9'; }
bool is_in_word(char c) {
  return is_digit_of_word(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

std::vector<std::string_view> words_in(std::string_view text) {
  std::vector<std::string_view> words;
  for (const auto* at = text.begin();
       (at = std::find_if(at, text.end(), is_in_word)) != text.end();) {
    const auto* const end = std::find_if_not(at, text.end(), is_in_word);
    words.emplace_back(std::exchange(at, end), end);
  }
  return words;
}

// Returns the word before a position with the characters after it, such as `order":`. It leaves out
// digits, because they change from message to message.
std::string label_before(std::string_view text, std::size_t at) {
  std::size_t begin = at;
  while (begin > 0 && !is_in_word(text[begin - 1])) --begin;
  while (begin > 0 && is_in_word(text[begin - 1])) --begin;
  std::string label(text.substr(begin, at - begin));
  std::erase_if(label, is_digit_of_word);
  return label;
}

// A place is named by its label, and a place in a body also by the number of words before it.
std::vector<std::string> slots_in(std::string_view text, bool is_body, const std::string& key) {
  std::vector<std::string> slots;
  for (std::size_t at = text.find(key); at != std::string::npos; at = text.find(key, at + 1)) {
    const std::string_view next = text.substr(at + key.size(), 1);
    if ((at > 0 && is_in_word(text[at - 1])) || (!next.empty() && is_in_word(next[0]))) continue;
    slots.push_back(fmt::format("{} {} {}", is_body, label_before(text, at), next));
    if (is_body) slots.push_back(fmt::format("word {}", words_in(text.substr(0, at)).size()));
  }
  return slots;
}

// Records which messages have the known keys in one slot.
struct SlotEvidence {
  // Each entry is the number of messages that have one of the keys in this slot. None is zero.
  std::vector<std::size_t> counts;
  // Each pair has the index of a key, and the index of a message that has it in this slot.
  std::set<std::pair<std::size_t, std::size_t>> matches;
};

// Returns the slots that can be the key's own. A message can also name the keys of its neighbours,
// so a slot is ruled out only if it lacks keys, or has all matches of another slot and more.
std::vector<std::string> best_slots(const std::map<std::string, SlotEvidence>& slots) {
  std::size_t most_keys = 0;
  for (const auto& [name, slot] : slots) most_keys = std::max(most_keys, slot.counts.size());
  std::vector<std::string> names;
  for (const auto& [name, slot] : slots) {
    const auto is_narrower = [&wide = slot.matches, most_keys](const auto& other) {
      return other.second.counts.size() == most_keys && other.second.matches.size() < wide.size() &&
             std::ranges::includes(wide, other.second.matches);
    };
    if (slot.counts.size() < most_keys || std::ranges::any_of(slots, is_narrower)) continue;
    if (name.starts_with(kSlotOfMessageKeys)) return {name};
    names.push_back(name);
  }
  return names;
}

}  // namespace

KeyIndex::KeyIndex(const MessageLedger& ledger, std::span<const std::string> known_keys)
    : ledger_(ledger) {
  for (std::size_t index = 0; index < ledger.messages.size(); ++index) {
    for (const std::string* text :
         {&ledger.messages[index].properties, &ledger.messages[index].body}) {
      for (const std::string_view word : words_in(*text)) {
        std::vector<std::size_t>& list = by_word_[word];
        if (list.empty() || list.back() != index) list.push_back(index);
      }
    }
  }
  const std::size_t learned = std::min(known_keys.size(), kLearnedKeysMax);
  if (learned < kLearnedKeysMin) return;
  // The outer key is a topic, and the inner key is a slot.
  std::map<std::string, std::map<std::string, SlotEvidence>> evidence;
  std::map<std::string, std::set<std::string>> senders;
  std::map<std::string, std::size_t> in_one_topic;  // The number of keys, for each place.
  for (std::size_t i = 0; i < learned; ++i) {
    std::map<std::string, int> topics;
    for (const auto& [slot, found] : occurrences_of(known_keys[i * known_keys.size() / learned])) {
      SlotEvidence& seen = evidence[slot.first][slot.second];
      seen.counts.push_back(found.size());
      ++topics[slot.second];
      for (const std::size_t index : found) {
        seen.matches.emplace(i, index);
        senders[slot.first].insert(ledger.messages[index].program);
      }
    }
    for (const auto& [place, count] : topics) in_one_topic[place] += count == 1 ? 1 : 0;
  }
  for (const auto& [place, keys] : in_one_topic) {
    if (100 * keys >= kCoveragePercentMin * learned) shared_slots_.push_back(place);
  }
  for (const auto& [topic, slots] : evidence) {
    const std::vector<std::string> best = best_slots(slots);
    std::vector<std::size_t> counts = slots.at(best.front()).counts;
    if (100 * counts.size() < kCoveragePercentMin * learned) continue;
    std::ranges::sort(counts);
    carriers_[topic] = {best, counts[counts.size() / 2], senders[topic]};
  }
}

std::map<KeyIndex::Slot, std::set<std::size_t>> KeyIndex::occurrences_of(
    const std::string& key) const {
  const std::vector<std::size_t>* candidates = nullptr;
  for (const std::string_view word : words_in(key)) {
    const auto list = by_word_.find(word);
    if (list == by_word_.end()) return {};
    if (candidates == nullptr || list->second.size() < candidates->size())
      candidates = &list->second;
  }
  std::map<Slot, std::set<std::size_t>> found;
  if (candidates == nullptr) return found;
  for (const std::size_t index : *candidates) {
    const FollowedMessage& message = ledger_.messages[index];
    for (const bool is_body : {false, true}) {
      for (std::string& slot : slots_in(is_body ? message.body : message.properties, is_body, key))
        found[{message.topic, std::move(slot)}].insert(index);
    }
  }
  return found;
}

std::optional<std::set<std::size_t>> KeyIndex::find(const std::string& topic,
                                                    const std::string& key) const {
  std::map<Slot, std::set<std::size_t>> found = occurrences_of(key);
  const std::vector<std::string>& slots =
      carriers_.contains(topic) ? carriers_.at(topic).slots : shared_slots_;
  if (slots.empty()) return std::nullopt;
  const std::set<std::size_t> first = found[{topic, slots.front()}];
  const auto agrees = [&](const std::string& slot) { return found[{topic, slot}] == first; };
  return std::ranges::all_of(slots, agrees) ? std::optional(first) : std::nullopt;
}

std::set<std::string> KeyIndex::sharing_topics_of(const std::string& key) const {
  std::set<std::string> topics;
  for (const auto& [slot, found] : occurrences_of(key)) {
    if (!carriers_.contains(slot.first) && std::ranges::count(shared_slots_, slot.second) > 0)
      topics.insert(slot.first);
  }
  return topics;
}

std::set<std::size_t> KeyIndex::mentions_of(const std::string& key) const {
  std::set<std::size_t> messages;
  for (const auto& [slot, found] : occurrences_of(key)) {
    if (!carriers_.contains(slot.first)) messages.insert(found.begin(), found.end());
  }
  return messages;
}

}  // namespace drydock::reports
