#include "reports/loss/windows.hpp"

#include <algorithm>
#include <limits>

#include "reports/record/expiry.hpp"

namespace drydock::reports {
namespace {

// The header, topic and properties of a drill's record are shorter than this.
constexpr std::int64_t kRecordExtraBytesMax = 1'024;

// A failed write drops its dirty pages, and a read-only file system ends with a reset.
bool drops_dirty_pages(const FaultFact& fault) {
  return fault.kind == "host.power-loss" || fault.kind == "host.panic" ||
         fault.kind == "fs.read-only" || fault.kind == "disk.error";
}

// A real broker's appends are read from its files. Those in its transient pool or on a hung disk
// are not seen, so only the faults after the send are known. `may_lack_copy` is true if the send
// has not waited for every slave.
bool may_be_unseen(const SendRecord& send, std::int32_t broker, const BrokerPromise& promise,
                   bool may_lack_copy, const RunResult& run) {
  if (!run.missing_probes.contains(Probe::broker_counters)) return false;
  if (promise.elected || promise.majority) return false;  // Another broker should have a copy.
  const ReplicaFacts& replica = run.replicas.at(static_cast<std::size_t>(broker));
  return std::ranges::any_of(run.faults, [&](const FaultFact& fault) {
    if (!fault.hits(replica.host) && !fault.hits(replica.broker)) return false;
    return fault.began_ns >= send.invoked_ns &&
           (fault.kind == "host.power-loss" || fault.kind == "host.panic" ||
            (may_lack_copy && fault.kind == "host.destroy") ||
            (promise.transient_pool && fault.kind == "process.kill"));
  });
}

}  // namespace

std::int64_t LossWindows::volatile_from(const LogCut& cut) const {
  const BrokerPromise& promise = promise_of(cut.broker);
  if (promise.on_shared_disk) return cut.flushed_to;
  const ReplicaFacts& replica = run_.replicas.at(static_cast<std::size_t>(cut.broker));
  std::int64_t from = std::numeric_limits<std::int64_t>::max();
  for (const FaultFact& fault : run_.faults) {
    const bool over_before = fault.ended_ns >= 0 && fault.ended_ns < cut.since_ns;
    if (fault.began_ns < 0 || fault.began_ns > cut.at_ns || over_before) continue;
    if (!fault.hits(replica.host) && !fault.hits(replica.broker)) continue;
    if (drops_dirty_pages(fault)) from = std::min(from, cut.flushed_to);
    if (promise.transient_pool && fault.kind == "process.kill") {
      from = std::min(from, cut.committed_to);
    }
  }
  return from;
}

bool LossWindows::unflushed(const Record& record) const {
  return std::ranges::any_of(record.origin.cuts, [&](const LogCut& cut) {
    return cut.broker == record.origin.broker && cut.range.holds(record.offset) &&
           record.offset >= volatile_from(cut);
  });
}

bool LossWindows::unflushed_anywhere(const Record& record) const {
  return !promise_of(record.origin.broker).sync_flush &&
         std::ranges::any_of(record.origin.cuts, [&](const LogCut& cut) {
           return cut.range.holds(record.offset) && record.offset >= volatile_from(cut);
         });
}

bool LossWindows::unshipped(const Record& record) const {
  const ReplicaFacts& origin = run_.replicas.at(static_cast<std::size_t>(record.origin.broker));
  if (origin.read) return false;
  const auto successor = std::ranges::find_if(run_.replicas, [&](const ReplicaFacts& replica) {
    return replica.read && replica.group == origin.group;
  });
  if (successor == run_.replicas.end()) return origin.destroyed;
  const auto index = static_cast<std::int32_t>(successor - run_.replicas.begin());
  if (!record.origin.reached(static_cast<std::size_t>(index), record.offset)) return true;
  // A slave receives and flushes bytes, so a record can be there in part.
  const std::int64_t end = record.offset + record.bytes_max;
  return std::ranges::any_of(record.origin.cuts, [&](const LogCut& cut) {
    if (cut.broker != index || !cut.range.holds(record.offset)) return false;
    const bool partial = cut.range.from == record.offset && cut.range.to < end;
    return partial || end > volatile_from(cut);
  });
}

bool LossWindows::lost_in_election(const Record& record, const BrokerPromise& promise) const {
  const MasterLife& origin = record.origin;
  const std::int64_t end = record.offset + record.bytes_max;
  const auto group_of = [this](const MasterLife& life) {
    return history_.brokers.at(static_cast<std::size_t>(life.broker)).group;
  };
  return std::ranges::any_of(store_.master_lives, [&](const MasterLife& later) {
    if (later.began_ns <= origin.began_ns || group_of(later) != group_of(origin)) return false;
    const bool unshipped = later.broker != origin.broker &&
                           !origin.reached(static_cast<std::size_t>(later.broker), record.offset);
    if (unshipped && !promise.waits_for_set) return true;
    return std::ranges::any_of(origin.cuts, [&](const LogCut& cut) {
      if (cut.broker != later.broker || cut.at_ns > later.began_ns) return false;
      if (!cut.range.holds(record.offset)) return false;
      const bool partial = cut.range.from == record.offset && cut.range.to < end;
      const bool unflushed = end > volatile_from(cut);
      if (cut.broker != origin.broker && !promise.waits_for_set) return partial || unflushed;
      return unflushed && !promise.sync_flush;
    });
  });
}

// A fenced master may go on serving from its page cache, beside the incarnation that replaced it.
// Its appends are not recorded, and none of its flushes succeeds.
bool LossWindows::written_after_takeover(const AttemptRecord& attempt, std::int64_t offset,
                                         std::int64_t seen_ns) const {
  if (attempt.broker < 0 || !promise_of(attempt.broker).on_shared_disk) return false;
  const auto latest = std::ranges::find_if(
      store_.master_lives.rbegin(), store_.master_lives.rend(), [&](const MasterLife& life) {
        return life.broker == attempt.broker && life.address == attempt.address &&
               life.began_ns <= seen_ns;
      });
  return latest != store_.master_lives.rend() && offset >= latest->wrote.to;
}

bool LossWindows::cover(const SendRecord& send) const {
  const AttemptRecord* const acked = History::acked_attempt(send);
  if (acked == nullptr || acked->broker < 0) return false;
  const BrokerPromise promise =
      waiting_producers_.at(send.producer) ? promise_of(acked->broker) : BrokerPromise();
  const MasterLife* const origin = origin_of(send, store_);
  if (origin == nullptr)
    return !promise.sync_flush &&
           (written_after_takeover(*acked, send.physical_offset, send.completed_ns) ||
            may_be_unseen(send, acked->broker, promise_of(acked->broker),
                          !promise.waits_for_every_slave, run_));
  const Record record{*origin, send.physical_offset, send.body_bytes + kRecordExtraBytesMax};
  if (promise_of(acked->broker).majority) return unflushed_anywhere(record);
  if (promise_of(acked->broker).elected) return lost_in_election(record, promise);
  return (!promise.sync_flush && unflushed(record)) ||
         (!promise.waits_for_every_slave && unshipped(record));
}

bool LossWindows::cover(const SendRecord& send, const DeliveryRecord& delivery) const {
  const std::int64_t offset = delivery.physical_offset;
  const auto covers = [&](const AttemptRecord& attempt) {
    const MasterLife* const origin = origin_of(send, attempt, delivery, store_);
    const std::int32_t broker = origin == nullptr ? attempt.broker : origin->broker;
    if (broker < 0) return false;
    if (history_.brokers.at(static_cast<std::size_t>(broker)).group != delivery.broker_group) {
      return false;
    }
    const bool waited = promise_of(broker).sync_flush;
    if (origin == nullptr)
      return !waited && written_after_takeover(attempt, offset, delivery.at_ns);
    const Record record{*origin, offset, send.body_bytes + kRecordExtraBytesMax};
    if (promise_of(broker).majority) return unflushed_anywhere(record);
    if (promise_of(broker).elected) return lost_in_election(record, promise_of(broker));
    return (!waited && unflushed(record)) || unshipped(record);
  };
  // The attempts of a send that never ended are not known.
  return send.attempts.empty() ? covers({}) : std::ranges::any_of(send.attempts, covers);
}

void LossWindows::excuse(LossReport& loss) const {
  loss.excused =
      static_cast<std::int64_t>(std::erase_if(loss.lost, [this](const LostMessage& lost) {
        return lost.in_log_at < 0 && cover(history_.sends[lost.key - 1]);
      }));
}

}  // namespace drydock::reports
