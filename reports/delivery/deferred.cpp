#include "reports/delivery/deferred.hpp"

#include <algorithm>

#include "engine/types/present.hpp"
#include "reports/record/expiry.hpp"

namespace drydock::reports {
namespace {

constexpr std::int64_t kNsPerBrokerTick = 1'000'000;  // A broker keeps times in milliseconds.

// What became of one delayed or transactional send.
struct DeferredSend {
  const SendRecord& send;
  std::optional<Arrival> arrival;
  bool released = false;           // Its own queue has it.
  bool stored = false;             // One of the broker's queues has it.
  bool pending = false;            // The broker will still move it on.
  std::int64_t stored_age_ms = 0;  // The age of its oldest record, and of its oldest released one.
  std::int64_t released_age_ms = 0;

  bool acked() const { return send.outcome == SendOutcome::acked; }
  bool waiting() const { return pending && !released; }
  bool stranded() const { return stored && !pending && !released; }
};

DeferredSend follow_send(const SendRecord& send, std::optional<Arrival> arrival,
                         const HeldCopies& held) {
  DeferredSend fate{send, arrival};
  for (const HeldCopy& each : held.of(send.key)) {
    if (!each.record.consumer_group.empty()) continue;
    fate.stored = true;
    fate.stored_age_ms = std::max(fate.stored_age_ms, each.record.age_ms);
    if (each.record.kind == DeferredRecord::Kind::released)
      fate.released_age_ms = std::max(fate.released_age_ms, each.record.age_ms);
    fate.released = fate.released || each.record.kind == DeferredRecord::Kind::released;
    fate.pending = fate.pending || each.pending;
  }
  return fate;
}

std::int64_t shortest_delay_ms(const ProducerRecord& producer, const DeferredRules& rules) {
  return producer.delay_ms > 0 ? producer.delay_ms : rules.level(producer.delay_level).shortest_ms;
}

void note_lateness(std::optional<std::int64_t>& longest_ns, std::int64_t lateness_ns) {
  longest_ns = std::max(longest_ns.value_or(0), lateness_ns);
}

// Returns true if the message is rightly absent from its queue.
bool count_delayed(const DeferredSend& fate, std::int64_t delay_ms, DelayReport& report) {
  if (fate.arrival) {
    const std::int64_t due_ns = fate.send.invoked_ns + delay_ms * kNsPerBrokerTick;
    if (fate.arrival->first_ns - due_ns < -kNsPerBrokerTick) ++report.early;
    note_lateness(report.lateness_ns, fate.arrival->last_ns - due_ns);
  }
  const std::int64_t held_ms = fate.stored_age_ms - fate.released_age_ms - delay_ms;
  if (!fate.stranded()) report.held_ns = std::max(report.held_ns, held_ms * kNsPerBrokerTick);
  if (fate.acked() && fate.waiting()) ++report.waiting;
  if (fate.acked() && fate.stranded()) ++report.stranded;
  return fate.waiting();
}

// Returns true if the message is rightly absent from its queue. The local transaction runs only
// after SEND_OK, so a send with any other outcome has not committed.
bool count_transaction(const DeferredSend& fate, TransactionReport& report) {
  if (!fate.acked() || fate.send.rolled_back) {
    if (fate.released || fate.arrival) ++report.leaked;
    if (fate.send.rolled_back) ++report.rolled_back;
    return fate.send.rolled_back;
  }
  if (fate.arrival)
    note_lateness(report.lateness_ns, fate.arrival->last_ns - fate.send.completed_ns);
  if (fate.waiting()) ++report.waiting;
  if (fate.stranded()) ++report.stranded;
  return fate.waiting();
}

}  // namespace

void DeferredChecker::failed(const Consumption& what) {
  expect_retries();
  ++present(retry_counts_).failures;
  failures_.try_emplace({what.consumer, what.key}, Failure{.seen_times = what.reconsume_times});
}

void DeferredChecker::sent_back(const Consumption& what, std::int64_t at_ns) {
  expect_retries();
  ++present(retry_counts_).sent_back;
  Failure& failure = failures_[{what.consumer, what.key}];
  failure.owed_times = std::max(failure.owed_times, what.reconsume_times + 1);
  failure.sent_back_ns = at_ns;
}

void DeferredChecker::redelivered(const Consumption& what, QueueKey queue,
                                  std::int64_t queue_offset) {
  expect_retries();
  ++present(retry_counts_).redelivered;
  retry_offsets_[{what.consumer, queue}] = queue_offset;
  Failure& failure = failures_[{what.consumer, what.key}];
  failure.seen_times = std::max(failure.seen_times, what.reconsume_times);
}

void DeferredChecker::succeeded(const Consumption& what) {
  const auto found = failures_.find({what.consumer, what.key});
  if (found != failures_.end()) found->second.succeeded = true;
}

void DeferredChecker::delivered(std::uint64_t key, std::int64_t at_ns, std::uint32_t consumer) {
  if (received_.size() <= consumer) received_.resize(consumer + 1);
  std::vector<bool>& keys = received_[consumer];
  if (keys.size() <= key) keys.resize(key + 1);
  if (keys[key]) return;
  keys[key] = true;
  arrivals_.try_emplace(key, Arrival{at_ns}).first->second.last_ns = at_ns;
}

std::optional<Arrival> DeferredChecker::arrival_of(std::uint64_t key) const {
  const auto found = arrivals_.find(key);
  return found == arrivals_.end() ? std::nullopt : std::optional(found->second);
}

bool DeferredChecker::is_on_its_way(const HeldCopy& held, std::uint32_t consumer) const {
  if (held.record.kind != DeferredRecord::Kind::retry) return held.pending;
  const auto last = retry_offsets_.find({consumer, {held.copy.group, held.copy.queue_id}});
  return last == retry_offsets_.end() || held.copy.queue_offset > last->second;
}

RetryReport DeferredChecker::check_retries(const History& history, FinalStore& store,
                                           const HeldCopies& held, std::int64_t judged_ns) const {
  RetryReport report = retry_counts_.value_or(RetryReport());
  for (const auto& [name, failure] : failures_) {
    const auto [number, key] = name;
    const ConsumerRecord& consumer = history.consumers.at(number);
    const std::string& group = consumer.group.empty() ? consumer.name : consumer.group;
    // Without an accepted send-back, the consumer's offset has not passed the message.
    bool waiting = failure.seen_times >= failure.owed_times || failure.sent_back_ns >= judged_ns;
    bool dead = false;
    for (const HeldCopy& each : held.of(key)) {
      if (each.record.consumer_group != group) continue;
      dead = dead || each.record.kind == DeferredRecord::Kind::dead_letter;
      waiting = waiting || is_on_its_way(each, number);
    }
    const std::optional<SendRecord> send = history.find(key);
    if (dead) {
      ++report.dead_letters;
    } else if (failure.succeeded) {
      ++report.succeeded;
    } else if (waiting) {
      ++report.waiting;
    } else if (send && !has_expired(*send, store)) {
      ++report.lost;
      store.dropped.push_back(key);
    }
  }
  return report;
}

DeferredReport DeferredChecker::check(const History& history, FinalStore& store,
                                      const DeferredRules& rules) const {
  const HeldCopies held(history, store, rules);
  DeferredReport report;
  DelayReport delays;
  TransactionReport transactions{.checks = checks_};
  const bool any = std::ranges::any_of(history.producers, &ProducerRecord::defers);
  for (const SendRecord& send : history.sends.from(any ? 0 : history.sends.size())) {
    const ProducerRecord& producer = history.producers.at(send.producer);
    if (!producer.defers()) continue;
    const DeferredSend fate = follow_send(send, arrival_of(send.key), held);
    const bool withheld = producer.transactional
                              ? count_transaction(fate, transactions)
                              : count_delayed(fate, shortest_delay_ms(producer, rules), delays);
    if (withheld) store.withheld.push_back(send.key);
    if (withheld && producer.delay_ms > 0 && fate.acked()) ++report.undecided;
  }
  report.pops = pops_.check(history, store);
  report.undecided += report.pops.value_or(PopReport()).waiting;
  if (retry_counts_) report.retries = check_retries(history, store, held, rules.judged_ns);
  for (const ProducerRecord& producer : history.producers) {
    if (producer.delay_level > 0 || producer.delay_ms > 0) report.delays = delays;
    if (producer.transactional) report.transactions = transactions;
  }
  return report;
}

void count_awaited(const AwaitedFacts& facts, DeferredReport& report) {
  const DeferredReport delivered = report;
  const auto count = [&facts](auto& part, std::int64_t due_ns, bool is_usual) {
    if (!part || !part->lateness_ns || due_ns >= facts.load_end_ns) return;
    note_lateness(part->lateness_ns, facts.load_end_ns - due_ns);
    ++part->awaited.count;
    // A fault or a restart can put the next check off until a whole period after it.
    const std::int64_t calm_ns = facts.rules.judged_ns - facts.rules.calm_ms * kNsPerBrokerTick;
    const std::int64_t put_off_ns = std::max<std::int64_t>(calm_ns - due_ns, 0);
    part->awaited.lateness_bound_ns =
        std::max(part->awaited.lateness_bound_ns,
                 is_usual ? put_off_ns + facts.rules.check_ms * kNsPerBrokerTick : kOpenEndedNs);
  };
  // Every load can end with transactions that wait for their next check. They are usual unless
  // they have waited longer than a check takes, and longer than any delivered one.
  const std::int64_t usual_ns =
      std::max(facts.rules.check_ms * kNsPerBrokerTick,
               delivered.transactions.value_or(TransactionReport()).lateness_ns.value_or(0));
  for (const std::uint64_t key : facts.awaited) {
    const SendRecord send = facts.history.sends[key - 1];
    const ProducerRecord& producer = facts.history.producers.at(send.producer);
    if (producer.transactional) {
      count(report.transactions, send.completed_ns,
            std::ranges::binary_search(facts.store.withheld, key) &&
                facts.load_end_ns - send.completed_ns <= usual_ns);
    } else if (producer.defers()) {
      count(report.delays,
            send.invoked_ns + shortest_delay_ms(producer, facts.rules) * kNsPerBrokerTick, false);
    }
  }
}

}  // namespace drydock::reports
