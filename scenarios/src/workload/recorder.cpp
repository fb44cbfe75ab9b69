#include "scenarios/src/workload/recorder.hpp"

#include <algorithm>

namespace drydock::scenarios {
namespace {

reports::SendOutcome outcome_of(SendStatus status) {
  switch (status) {
    case SendStatus::acked: return reports::SendOutcome::acked;
    case SendStatus::unknown: return reports::SendOutcome::unknown;
    case SendStatus::failed: break;
  }
  return reports::SendOutcome::failed;
}

constexpr Duration kConsumerStartMax = Duration::s(5);

// Returns true if a send that began by `time_ns` went to this queue of the topic.
bool was_written(const reports::History& history, const std::string& topic, reports::QueueKey queue,
                 std::int64_t time_ns) {
  for (const reports::SendRecord& send : history.sends) {
    if (send.invoked_ns > time_ns) break;
    for (const reports::AttemptRecord& attempt : send.attempts) {
      if (reports::QueueKey{history.group_of(attempt), attempt.queue_id} == queue &&
          history.producers.at(send.producer).topic == topic)
        return true;
    }
  }
  return false;
}

}  // namespace

std::uint32_t Recorder::producer(const std::string& name, Duration timeout,
                                 const std::string& topic) {
  std::vector<reports::ProducerRecord>& known = history_.producers;
  const auto found = std::ranges::find(known, name, &reports::ProducerRecord::name);
  const auto index = static_cast<std::uint32_t>(found - known.begin());
  if (found == known.end()) known.push_back({name, timeout.count_ns(), topic});
  return index;
}

std::uint32_t Recorder::consumer(const std::string& name, const std::string& topic,
                                 const std::string& group, std::optional<Endpoint> broker) {
  std::vector<reports::ConsumerRecord>& known = history_.consumers;
  const auto found = std::ranges::find(known, name, &reports::ConsumerRecord::name);
  const auto index = static_cast<std::uint32_t>(found - known.begin());
  if (found == known.end()) {
    known.push_back({.name = name,
                     .topic = topic,
                     .started_ns = now_(),
                     .group = group,
                     .broker_group = broker ? broker_group_at(*broker) : -1});
  }
  return index;
}

void Recorder::delivered(reports::DeliveryRecord delivery) {
  reports::ConsumerRecord& consumer = history_.consumers.at(delivery.consumer);
  if (consumer.first_ns < 0) consumer.first_ns = now_();
  const std::optional<reports::SendTimes> send = history_.times_of(delivery.key);
  if (!send) {
    delivery.key = reports::kNoKey;
  } else if (history_.producers.at(send->producer).defers()) {
    deferred_.delivered(delivery.key, now_(), history_.first_member(delivery.consumer));
  }
  if (send && send->invoked_ns < consumer.started_ns) {
    ++consumer.backlog;
    consumer.backlog_ns = now_();
  }
  consumer.newest_key = std::max(consumer.newest_key, delivery.key);
  std::uint64_t& newest = consumer.newest_by_queue[{delivery.broker_group, delivery.queue_id}];
  newest = std::max(newest, delivery.key);
  active_ns_ = latest_delivery_ns_ = delivery.at_ns = now_();
  delivery.consumer = history_.first_member(delivery.consumer);
  deliveries_.take(delivery);
}

void Recorder::started_queue(std::uint32_t consumer, reports::QueueKey queue,
                             std::int64_t queue_offset, std::optional<Duration> backlog) {
  const Duration ago = backlog ? std::max(load_age() - *backlog, Duration()) : Duration();
  const std::uint32_t group = history_.first_member(consumer);
  const reports::ConsumerRecord& first = history_.consumers[group];
  std::int64_t until_ns = now_() - ago.count_ns();
  // A group runs from its first queue on. A topic that does not exist yet gives it none.
  const std::int64_t running_ns =
      running_since_ns_
          .try_emplace(group, std::min(now_(), first.started_ns + kConsumerStartMax.count_ns()))
          .first->second;
  if (queue_offset > 0 && running_ns < until_ns &&
      !was_written(history_, first.topic, queue, running_ns))
    until_ns = running_ns;
  deliveries_.take(reports::DeliveryChecker::Start{group, queue, queue_offset, until_ns});
}

void Recorder::book(reports::LedgerEntry entry) {
  entry.consumer = history_.first_member(entry.consumer);
  if (history_.has(entry.key)) ledger_.take(entry);
}

Duration Recorder::load_age() {
  if (!load_began_ns_) load_began_ns_ = now_();
  return Duration::ns(now_() - *load_began_ns_);
}

std::int32_t Recorder::broker_group_at(Endpoint broker) const {
  if (!history_.has_several_broker_groups()) return 0;
  return history_.group_of(reports::AttemptRecord{.broker = broker_at_(broker)});
}

std::uint64_t Recorder::invoked(std::uint32_t producer, std::int64_t body_bytes) {
  reports::SendRecord send;
  send.producer = producer;
  send.key = history_.sends.size() + 1;
  send.body_bytes = body_bytes;
  send.invoked_ns = now_();
  history_.sends.push_back(send);
  ++history_.producers.at(producer).sends;
  return send.key;
}

void Recorder::completed(std::uint64_t key, const SendOutcome& outcome,
                         std::span<const std::int32_t> brokers) {
  history_.sends.update(key - 1,
                        [&](reports::SendRecord& send) { complete(send, outcome, brokers); });
}

void Recorder::complete(reports::SendRecord& send, const SendOutcome& outcome,
                        std::span<const std::int32_t> brokers) {
  send.attempts.reserve(outcome.attempts.size());
  for (const SendAttempt& attempt : outcome.attempts) {
    const std::int32_t broker = !brokers.empty() ? brokers[send.attempts.size()]
                                : broker_at_     ? broker_at_(attempt.broker)
                                                 : -1;
    send.attempts.push_back(
        {attempt.id, attempt.queue_id, outcome_of(attempt.status),
         attempt.detail == SendDetail::system_busy, broker, attempt.broker.address,
         (attempt.invoked - outcome.attempts.front().invoked).count_ns(),
         attempt.detail == SendDetail::timed_out, attempt.detail == SendDetail::connection_lost});
  }
  ++completed_;
  send.completed_ns = now_();
  send.invoked_by_completion = history_.sends.size();
  send.outcome = outcome_of(outcome.status);
  if (outcome.physical_offset) send.physical_offset = outcome.physical_offset->value();
  if (history_.producers.at(send.producer).one_way) return;
  ++sends_by_detail_[outcome.detail];
  if (send.outcome != reports::SendOutcome::acked) {
    failures_.add(outcome, history_.producers.at(send.producer), now_());
    return;
  }
  latest_acked_invocation_ns_ = std::max(latest_acked_invocation_ns_, send.invoked_ns);
  if (!send.attempts.empty() && send.attempts.back().queue_id == reports::kUnknownQueue) return;
  std::int64_t& in_group_ns = latest_acked_by_group_ns_[history_.group_of(send)];
  in_group_ns = std::max(in_group_ns, send.invoked_ns);
}

void Recorder::locate(std::uint64_t key, Endpoint broker, std::int32_t queue_id,
                      std::int64_t physical_offset) {
  history_.sends.update(key - 1, [&](reports::SendRecord& send) {
    reports::AttemptRecord& acked = send.attempts.back();
    acked.broker = broker_at_(broker);
    acked.address = broker.address;
    acked.queue_id = queue_id;
    send.physical_offset = physical_offset;
    if (queue_id == reports::kUnknownQueue) return;
    std::int64_t& in_group_ns = latest_acked_by_group_ns_[history_.group_of(send)];
    in_group_ns = std::max(in_group_ns, send.invoked_ns);
  });
}

void Recorder::sender_ended(const std::string& name) {
  reports::PackedTable<reports::SendRecord>& sends = history_.sends;
  reports::SendTimes buffer;
  const auto is_open = [&](std::size_t i) { return sends.get(i, buffer).ended_ns(-1) < 0; };
  if (unanswered_sends() == 0) first_open_ = sends.size();
  while (first_open_ < sends.size() && !is_open(first_open_)) ++first_open_;
  for (std::size_t i = first_open_; i < sends.size(); ++i) {
    if (is_open(i) && history_.producers.at(sends.get(i, buffer).producer).name == name)
      sends.update(i, [this](reports::SendRecord& send) { send.abandoned_ns = now_(); });
  }
}

std::map<std::string, std::int64_t> Recorder::statuses() const {
  std::map<std::string, std::int64_t> counts;
  for (const auto& [detail, count] : sends_by_detail_) {
    counts.emplace(detail == SendDetail::none ? "acked" : name_of(detail), count);
  }
  return counts;
}

std::int64_t Recorder::latest_acked_in_every_group_ns() const {
  std::int64_t earliest_ns = latest_acked_invocation_ns_;
  for (const auto& [group, time_ns] : latest_acked_by_group_ns_)
    earliest_ns = std::min(earliest_ns, time_ns);
  return earliest_ns;
}

}  // namespace drydock::scenarios
