#include "reports/delivery/accounts.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "reports/record/expiry.hpp"

namespace drydock::reports {
namespace {

// A consumer that keeps up gets a message well within this time.
constexpr std::int64_t kDeliveryDueNs = 5'000'000'000;

// What verification knows about an acknowledged message.
enum class StoredAs : std::uint8_t { readable, held_back, lost, expired, deleted, unknown };

class Accountant {
 public:
  Accountant(const AccountFacts& facts, std::vector<std::uint64_t>* awaited)
      : facts_(facts),
        awaited_(awaited),
        stored_(facts.history.sends.size() + 1, StoredAs::readable) {
    for (const std::uint64_t key : facts.store.withheld) stored_.at(key) = StoredAs::held_back;
    for (const std::uint64_t key : facts.lost) stored_.at(key) = StoredAs::lost;
    any_expired_ = std::ranges::any_of(
        facts.store.master_lives, [](const MasterLife& life) { return !life.expired.empty(); });
    if (!facts.store.topic_deletions.empty()) {
      for (const StoredCopy& copy : facts.store.copies) {
        if (copy.in_queue) queued_.insert(copy.key);
      }
    }
    for (const ProducerRecord& producer : facts.history.producers) open_topic(producer.topic);
  }

  std::vector<Account> count() {
    std::vector<const std::vector<Reader>*> by_producer;
    for (const ProducerRecord& producer : facts_.history.producers)
      by_producer.push_back(&readers_.at(producer.topic));
    for (const SendRecord& send : facts_.history.sends) {
      if (facts_.selects && !facts_.selects(send)) continue;
      const bool acked = send.outcome == SendOutcome::acked;
      const StoredAs stored = acked ? stored_as(send) : StoredAs::unknown;
      for (const Reader& reader : *by_producer.at(send.producer)) {
        Account& account = accounts_[reader.account];
        ++account.sends;
        if (acked) book(send, stored, reader, account);
      }
    }
    return std::move(accounts_);
  }

 private:
  struct Reader {
    std::size_t account = 0;
    std::optional<std::uint32_t> consumer;  // The group's first member, if one has started.
  };

  void open_topic(const std::string& topic) {
    const auto [place, is_new] = readers_.try_emplace(topic);
    if (!is_new) return;
    std::map<std::string, std::optional<std::uint32_t>> groups;
    for (const DeclaredGroup& group : facts_.groups) {
      if (group.topic == topic) groups.try_emplace(group.name);
    }
    for (const std::uint32_t first : facts_.history.readers_of(topic)) {
      const ConsumerRecord& consumer = facts_.history.consumers[first];
      groups[consumer.group.empty() ? consumer.name : consumer.group] = first;
    }
    if (groups.empty()) groups.try_emplace("");
    for (const auto& [name, consumer] : groups) {
      place->second.push_back({accounts_.size(), consumer});
      accounts_.push_back({.topic = topic, .group = name});
    }
  }

  StoredAs stored_as(const SendRecord& send) const {
    const FinalStore& store = facts_.store;
    if (!store.read) return StoredAs::unknown;
    if (stored_[send.key] != StoredAs::readable) return stored_[send.key];
    if (any_expired_ && has_expired(send, store)) return StoredAs::expired;
    const std::int32_t group = facts_.history.group_of(send);
    const bool deleted = deletion_of_topic(send, group, facts_.history, store) != nullptr;
    return deleted && !queued_.contains(send.key) ? StoredAs::deleted : StoredAs::readable;
  }

  bool is_owed(const SendRecord& send, std::uint32_t consumer) const {
    const AttemptRecord* const acked = History::acked_attempt(send);
    if (!facts_.history.wants(consumer, send)) return false;
    if (acked == nullptr) return true;
    const QueueKey queue{facts_.history.group_of(*acked), acked->queue_id};
    return facts_.history.consumers[consumer].reaches(queue) &&
           !facts_.deliveries.started_after(consumer, queue, send);
  }

  void book(const SendRecord& send, StoredAs stored, const Reader& reader, Account& account) const {
    const std::optional<std::uint32_t> consumer = reader.consumer;
    const bool has_group = !account.group.empty();
    ++account.acked;
    if (stored == StoredAs::lost) {
      ++account.lost;
    } else if (consumer && facts_.deliveries.received(*consumer, send.key)) {
      ++account.delivered;
    } else if (consumer && facts_.skips.contains({*consumer, send.key})) {
      ++account.skipped;
    } else if (send.rolled_back || (consumer && !is_owed(send, *consumer))) {
      ++account.not_owed;
    } else if (stored == StoredAs::deleted || (stored == StoredAs::expired && has_group)) {
      ++account.deleted_unread;
    } else if (stored == StoredAs::unknown || stored == StoredAs::expired) {
      ++account.unchecked;
    } else {
      ++account.waiting;
      if (has_group && awaited_ != nullptr) awaited_->push_back(send.key);
      account.overdue += has_group && stored == StoredAs::readable && is_due(send) ? 1 : 0;
    }
  }

  bool is_due(const SendRecord& send) const {
    const std::int64_t held_ns = facts_.held_ns.empty() ? 0 : facts_.held_ns.at(send.producer);
    return send.completed_ns + held_ns + kDeliveryDueNs < facts_.ended_ns;
  }

  const AccountFacts& facts_;
  std::vector<std::uint64_t>* awaited_;
  std::vector<StoredAs> stored_;    // By key.
  std::set<std::uint64_t> queued_;  // It is filled only if a topic was deleted.
  bool any_expired_ = false;
  std::map<std::string, std::vector<Reader>> readers_;  // By topic.
  std::vector<Account> accounts_;
};

}  // namespace

std::vector<Account> account_for_messages(const AccountFacts& facts,
                                          std::vector<std::uint64_t>* awaited) {
  return Accountant(facts, awaited).count();
}

}  // namespace drydock::reports
