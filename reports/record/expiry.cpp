#include "reports/record/expiry.hpp"

#include <algorithm>

namespace drydock::reports {
namespace {

// A record of a send, as a client has heard of it.
struct Sighting {
  std::int32_t broker = -1;  // That took it; -1: not known.
  std::int64_t offset = -1;
  std::int64_t at_ns = 0;
  std::uint32_t address = 0;  // Of that broker; 0: not known.
};

// Returns the time at which the send's last attempt at this broker began.
std::int64_t last_attempt_ns(const SendRecord& send, std::int32_t broker) {
  std::int64_t delay_ns = 0;
  for (const AttemptRecord& attempt : send.attempts) {
    if (broker < 0 || attempt.broker == broker) delay_ns = attempt.delay_ns;
  }
  return send.invoked_ns + delay_ns;
}

// Several incarnations may have written that offset before it was seen, because an answer can be
// late and a slave can serve records that its master has lost. The record belongs to the first one
// that was still appending when the last attempt began.
const MasterLife* life_of(const SendRecord& send, const Sighting& seen, const FinalStore& store) {
  const MasterLife* found = nullptr;
  for (const MasterLife& life : store.master_lives) {
    if (seen.broker >= 0 && life.broker != seen.broker) continue;
    if (seen.address != 0 && life.address != 0 && life.address != seen.address) continue;
    if (life.last_append_ns < send.invoked_ns || life.began_ns > seen.at_ns) continue;
    if (!life.wrote.holds(seen.offset)) continue;
    found = &life;
    if (life.last_append_ns >= last_attempt_ns(send, seen.broker)) break;
  }
  return found;
}

bool expired_in(const MasterLife* life, std::int64_t offset) {
  return life != nullptr && any_holds(life->expired, offset);
}

}  // namespace

const MasterLife* origin_of(const SendRecord& send, const FinalStore& store) {
  const AttemptRecord last = send.attempts.empty() ? AttemptRecord() : send.attempts.back();
  return life_of(send, {last.broker, send.physical_offset, send.completed_ns, last.address}, store);
}

bool has_expired(const SendRecord& send, const FinalStore& store) {
  return expired_in(origin_of(send, store), send.physical_offset);
}

const MasterLife* origin_of(const SendRecord& send, const AttemptRecord& attempt,
                            const DeliveryRecord& delivery, const FinalStore& store) {
  return life_of(send,
                 {attempt.broker, delivery.physical_offset, delivery.pulled_ns(), attempt.address},
                 store);
}

bool has_expired(const SendRecord& send, const DeliveryRecord& delivery, const FinalStore& store) {
  const auto expired_at = [&](std::int32_t broker) {
    const Sighting seen{broker, delivery.physical_offset, delivery.pulled_ns()};
    return expired_in(life_of(send, seen, store), seen.offset);
  };
  if (send.attempts.empty()) return expired_at(-1);
  return std::ranges::any_of(send.attempts, expired_at, &AttemptRecord::broker);
}

const TopicDeletion* deletion_of_topic(const SendRecord& send, std::int32_t group,
                                       const History& history, const FinalStore& store) {
  for (const TopicDeletion& deletion : store.topic_deletions) {
    if (deletion.group == group && send.invoked_ns < deletion.ended_ns &&
        deletion.topic == history.producers.at(send.producer).topic) {
      return &deletion;
    }
  }
  return nullptr;
}

}  // namespace drydock::reports
