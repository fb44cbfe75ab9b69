// Finds the messages that carry a key. It learns from keys that are known to have been sent where
// in a message they stand, so that order 26 is not confused with an amount of 26.
#pragma once

#include <span>

#include "reports/record/message_ledger.hpp"

namespace drydock::reports {

class KeyIndex {
 public:
  // A topic whose messages carry nearly all of the known keys.
  struct Carrier {
    std::vector<std::string> slots;  // The places in a message that fit equally well.
    std::size_t usual_messages = 1;  // For one key.
    std::set<std::string> senders = {};
  };

  // The ledger outlives the index.
  KeyIndex(const MessageLedger& ledger, std::span<const std::string> known_keys);

  const std::map<std::string, Carrier>& carriers() const { return carriers_; }  // By topic.
  // Returns indexes of the ledger's messages, or nothing if the topic's slots disagree.
  std::optional<std::set<std::size_t>> find(const std::string& topic, const std::string& key) const;
  // Returns the topics other than the carriers that have the key where the known keys stand. Such
  // topics share the keys among them.
  std::set<std::string> sharing_topics_of(const std::string& key) const;
  // Returns the messages of topics other than the carriers that have the key anywhere.
  std::set<std::size_t> mentions_of(const std::string& key) const;
  bool has_learned() const { return !carriers_.empty() || !shared_slots_.empty(); }

 private:
  using Slot = std::pair<std::string, std::string>;  // A topic, and a place in its messages.

  std::map<Slot, std::set<std::size_t>> occurrences_of(const std::string& key) const;

  const MessageLedger& ledger_;
  std::map<std::string_view, std::vector<std::size_t>> by_word_;
  std::map<std::string, Carrier> carriers_;
  std::vector<std::string> shared_slots_;  // Nearly each known key stands there in just one topic.
};

}  // namespace drydock::reports
