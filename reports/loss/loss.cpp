#include "reports/loss/loss.hpp"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "engine/types/ensure.hpp"
#include "reports/record/cut_bodies.hpp"
#include "reports/record/expiry.hpp"

namespace drydock::reports {
namespace {

// The copies of one key.
struct Found {
  std::uint32_t copies : 31 = 0;  // Those that a queue leads to.
  bool intact : 1 = false;        // One of them is.
  // The index in the store's copies of an intact one that is in the log alone, or -1.
  std::int32_t unread = -1;
};

// The copies of all keys. Nearly every key has none or one intact copy, which takes one bit.
class FoundList {
 public:
  explicit FoundList(std::size_t sends) : usual_(sends) {}

  Found of(std::uint64_t key) const {
    if (usual_.at(key - 1)) return {.copies = 1, .intact = true};
    const auto other = others_.find(key);
    return other == others_.end() ? Found() : other->second;
  }
  void set(std::uint64_t key, Found found) {
    usual_.at(key - 1) = found.copies == 1 && found.intact && found.unread < 0;
    if (!usual_[key - 1]) others_[key] = found;
  }

 private:
  std::vector<bool> usual_;
  std::map<std::uint64_t, Found> others_;
};

// Its key was sent, and by this attempt. Attempts are known once the send has ended.
bool was_sent(const StoredCopy& copy, const History& history, SendRecord& buffer) {
  if (!copy.key_known || !history.has(copy.key)) return false;
  const SendRecord& send = history.sends.get(copy.key - 1, buffer);
  if (send.attempts.empty() || copy.attempt == 0) return true;
  return std::ranges::count(send.attempts, copy.attempt, &AttemptRecord::id) > 0;
}

void add_damage(std::string what, LossReport& report) {
  ++report.corrupt;
  if (report.damage.size() < kDamageNamed) report.damage.push_back(std::move(what));
}

void count_copy(const FinalStore& store, const StoredCopy& copy, const History& history,
                std::int32_t index, Found& found, LossReport& report) {
  if (copy.in_queue && ++found.copies > 1) ++report.duplicates;
  if (!copy.intact || is_cut_short(copy, history)) {
    add_damage(store.log_named(copy.group) + " at " + std::to_string(copy.physical_offset) +
                   ": message " + std::to_string(copy.key) + " differs from what was sent",
               report);
  } else if (copy.in_queue) {
    found.intact = true;
  } else {
    found.unread = index;
  }
}

void count_copies(const History& history, const FinalStore& store, FoundList& findings,
                  LossReport& report) {
  ENSURE(std::in_range<std::int32_t>(store.copies.size()));
  std::int32_t index = -1;
  SendRecord buffer;
  for (const StoredCopy& copy : store.copies) {
    ++index;
    const bool sent = was_sent(copy, history, buffer);
    // If its key has survived, a consumer still gets the message, so it is not lost.
    if (copy.torn_properties && (!sent || copy.intact)) {
      ++report.torn;
      add_damage(store.log_named(copy.group) + " at " + std::to_string(copy.physical_offset) +
                     ": a record has torn properties, which the body checksum does not cover",
                 report);
    }
    if (!sent) {
      if (!copy.torn_properties && (!copy.key_known || copy.key < kFirstProbeKey))
        ++report.phantoms;
    } else {
      Found found = findings.of(copy.key);
      count_copy(store, copy, history, index, found, report);
      findings.set(copy.key, found);
    }
  }
  for (const DamagedRange& range : store.damaged) {
    add_damage(store.log_named(range.group) + " at " + std::to_string(range.physical_offset) +
                   ", " + std::to_string(range.bytes) + " bytes: " + range.why,
               report);
  }
  for (const DamagedEntries& entries : store.damaged_entries) {
    std::string what = text_of(store.queues[static_cast<std::size_t>(entries.queue)]) + " at " +
                       std::to_string(entries.queue_offset) + " " + entries.why;
    if (entries.count > 1) {
      what += ", and so on for " + std::to_string(entries.count) + " entries";
    }
    add_damage(std::move(what), report);
  }
}

// Whether the send was under way, or over, when the fault came. Offsets are given out again behind
// what recovery cut off, so the time of the send counts too.
bool met_the_fault(const SendRecord& send, const StoreFacts& facts) {
  return facts.fault_ns >= 0 && send.invoked_ns <= facts.fault_ns;
}

// Of a message of that group.
std::vector<CopyFate> fates_of(const SendRecord& send, const FinalStore& store,
                               const std::vector<ReplicaFacts>& replicas, std::int32_t group) {
  const MasterLife* const origin = origin_of(send, store);
  std::vector<CopyFate> fates;
  for (const ReplicaFacts& replica : replicas) {
    if (!met_the_fault(send, replica.store)) return {};
    // What it has at that offset may be another master's.
    const bool never_had =
        origin != nullptr && !origin->reached(fates.size(), send.physical_offset);
    if (replica.group != group || never_had) {
      fates.push_back(CopyFate::not_received);
      continue;
    }
    CopyFate fate = CopyFate::flushed;
    if (send.physical_offset >= replica.store.flushed_to) fate = CopyFate::behind_last_flush;
    const std::int64_t committed_to = replica.store.committed_to;
    if (committed_to >= 0 && send.physical_offset >= committed_to) fate = CopyFate::in_pool;
    if (send.physical_offset >= replica.store.appended_to) fate = CopyFate::not_received;
    if (fate != CopyFate::not_received && replica.destroyed) fate = CopyFate::destroyed;
    fates.push_back(fate);
  }
  return fates;
}

LostMessage lost_message(const SendRecord& send, const Found& found, const FinalStore& store,
                         const std::vector<ReplicaFacts>& replicas, std::int32_t group,
                         bool uncovered) {
  LostMessage lost;
  lost.key = send.key;
  lost.group = group;
  lost.physical_offset = send.physical_offset;
  lost.acked_ns = send.completed_ns;
  lost.behind_last_flush = uncovered;
  lost.copies = fates_of(send, store, replicas, group);
  if (found.unread < 0) return lost;
  const StoredCopy unread = store.copies[static_cast<std::size_t>(found.unread)];
  lost.in_log_at = unread.physical_offset;
  lost.queue_offset = unread.queue_offset;
  if (unread.queue >= 0) {
    lost.queue = text_of(store.queues[static_cast<std::size_t>(unread.queue)]);
  }
  return lost;
}

// A master flushes whole records, a slave what it has got: so much may belong to one besides its
// body.
constexpr std::int64_t kRecordOverheadMax = 1'024;

bool was_flushed(const SendRecord& send, const FinalStore& store,
                 const std::vector<ReplicaFacts>& replicas) {
  const MasterLife* const origin = origin_of(send, store);
  if (origin == nullptr || !any_holds(origin->flushed, send.physical_offset)) return false;
  return replicas.at(static_cast<std::size_t>(origin->broker)).read ||
         any_holds(origin->flushed, send.physical_offset + send.body_bytes + kRecordOverheadMax);
}

// Of the log of the master that the group had at first.
StoreFacts facts_of_master(const std::vector<ReplicaFacts>& replicas, std::int32_t group) {
  const auto master = std::ranges::find(replicas, group, &ReplicaFacts::group);
  return master == replicas.end() ? StoreFacts() : master->store;
}

// Returns true if an operator deleted the topic of an acknowledged message that no queue leads to.
// A message that a recovery or a promotion had already removed from the log stays lost.
bool went_with_its_topic(const SendRecord& send, const Found& found, const History& history,
                         const FinalStore& store, const std::vector<ReplicaFacts>& replicas) {
  const std::int32_t group = history.group_of(send);
  const TopicDeletion* const deletion = deletion_of_topic(send, group, history, store);
  if (deletion == nullptr) return false;
  if (found.unread >= 0) return true;
  const auto truncated_it = [&](const MasterBegin& begin) {
    return send.completed_ns <= begin.at_ns && begin.at_ns <= deletion->ended_ns &&
           begin.end_of_log <= send.physical_offset;
  };
  return std::ranges::none_of(replicas, [&](const ReplicaFacts& replica) {
    return replica.group == group && std::ranges::any_of(replica.master_begins, truncated_it);
  });
}

// `group`: in whose log it is, if it was acknowledged.
void count_send(const SendRecord& send, const Found& found, const History& history,
                const FinalStore& store, const std::vector<ReplicaFacts>& replicas,
                std::int32_t group, LossReport& report) {
  const StoreFacts facts = facts_of_master(replicas, group);
  const bool stored = found.copies > 0 || found.intact;
  // After a crash, a broker moves a delayed or committed message to its queue again.
  const bool deferred = !history.producers.empty() && history.producers[send.producer].defers();
  const bool hidden = !history.producers.empty() && history.producers[send.producer].hides_attempts;
  if (!send.attempts.empty() && !deferred && !hidden) {
    report.stored_twice +=
        std::max<std::int64_t>(std::int64_t{found.copies} - std::ssize(send.attempts), 0);
  }
  switch (send.outcome) {
    case SendOutcome::acked:
      ++report.acked;
      if (uncovered_at_fault(send, facts)) {
        report.at_risk += send.completed_ns <= facts.fault_ns || !found.intact;
      }
      if (found.intact) return;
      if (found.unread < 0 && has_expired(send, store)) {
        ++report.expired;
        return;
      }
      if (went_with_its_topic(send, found, history, store, replicas)) {
        ++report.deleted_with_topic;
        return;
      }
      if (was_flushed(send, store, replicas)) ++report.lost_flushed;
      report.lost.push_back(
          lost_message(send, found, store, replicas, group, uncovered_at_fault(send, facts)));
      return;
    case SendOutcome::unknown: ++(stored ? report.unknown_stored : report.unknown_absent); return;
    case SendOutcome::failed:
      ++report.failed;
      if (stored) ++report.failed_stored;
      return;
  }
}

LossReport count_answers(const History& history) {
  LossReport report;
  report.read = false;
  report.acked = std::ranges::count(history.sends, SendOutcome::acked, &SendRecord::outcome);
  report.failed = std::ranges::count(history.sends, SendOutcome::failed, &SendRecord::outcome);
  return report;
}

}  // namespace

bool uncovered_at_fault(const SendRecord& send, const StoreFacts& facts) {
  if (facts.flushed_to < 0) return false;
  return met_the_fault(send, facts) && send.physical_offset >= facts.flushed_to;
}

LossReport check_loss(const History& history, const FinalStore& store,
                      const std::vector<ReplicaFacts>& replicas) {
  if (!store.read) return count_answers(history);
  LossReport report;
  report.index_missed = store.index_missed;
  report.index_endless = store.index_endless;
  FoundList findings(history.sends.size());
  count_copies(history, store, findings, report);
  for (const std::uint64_t key : store.withheld) {
    Found found = findings.of(key);
    found.intact = true;
    findings.set(key, found);
  }
  std::uint64_t key = 0;
  for (const SendRecord& send : history.sends) {
    ++key;
    ENSURE(send.key == key);
    count_send(send, findings.of(key), history, store, replicas, history.group_of(send), report);
  }
  return report;
}

}  // namespace drydock::reports
