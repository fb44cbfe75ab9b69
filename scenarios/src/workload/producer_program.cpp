#include "scenarios/src/workload/producer_program.hpp"

#include "scenarios/src/workload/bodies.hpp"
#include "scenarios/src/workload/local_transactions.hpp"

namespace drydock::scenarios {
namespace {

constexpr Duration kLegacyReconnectDelay = Duration::ms(100);

// What the slots of one producer share. A slot is one send at a time; there are `in_flight` of
// them.
struct Sender {
  Context& context;
  const ProducerSpec& spec;
  Recorder& recorder;
  std::unique_ptr<Producer> producer;
  SharedBytes topic;
  MonotonicTime started;
  std::uint32_t number;      // In the history.
  std::int64_t claimed = 0;  // Sends whose due time was given to a slot.
  std::int64_t made = 0;
  Duration next_thin = {};  // When the next send of a thin load is due, counted from `started`.
  RandomStream sizes = context.random.stream("body-sizes");

  bool has_sent_all() const { return recorder.history().producers[number].has_finished(); }

  std::int64_t next_body_bytes() {
    if (spec.bodies.empty()) return spec.body_bytes;
    std::int64_t total = 0;
    for (const BodySize& body : spec.bodies) total += body.weight;
    std::int64_t rest = sizes.between(1, total);
    auto body = spec.bodies.begin();
    for (; rest > body->weight; ++body) rest -= body->weight;
    return body->bytes;
  }

  MonotonicTime claim_thin_time(const ThinLoad& thin) {
    const Duration due = next_thin;
    const bool full = due >= thin.full_from && due < thin.full_to;
    const std::int64_t rate = spec.rate_per_second;
    next_thin = due + Duration::s(1) / (full ? rate : std::min(rate, thin.rate_per_second));
    if (due < thin.full_from) next_thin = std::min(next_thin, thin.full_from);
    return started + due;
  }

  // When the next send is due. Due times are a fixed grid: a late send does not move the later
  // ones.
  MonotonicTime claim_due_time() {
    const std::int64_t index = claimed++ / spec.burst * spec.burst;
    if (spec.rate_per_second == 0) return context.clock.now();
    if (spec.thin) return claim_thin_time(*spec.thin);
    // Whole seconds and the rest apart: index · 10^9 would leave 64 bits in a long run.
    const std::int64_t rate = spec.rate_per_second;
    return started + Duration::s(index / rate) + Duration::s(index % rate) / rate;
  }

  OutgoingMessage next_message(std::uint64_t key, std::int64_t body_bytes) {
    OutgoingMessage message;
    message.topic = topic;
    message.queue_id = static_cast<std::int32_t>(made++ % spec.queues);
    message.key = key;
    message.body = body_of(key, static_cast<std::size_t>(body_bytes));
    message.wait_store_ok = spec.wait_store_ok;
    message.delay_level = spec.delay_level;
    return message;
  }
};

// Adds the attempts of an earlier call to a later one. The more successful status counts.
void add_earlier_call(SendOutcome& outcome, const SendOutcome& earlier) {
  outcome.attempts.insert(outcome.attempts.begin(), earlier.attempts.begin(),
                          earlier.attempts.end());
  if (earlier.status >= outcome.status) return;
  outcome.status = earlier.status;
  outcome.detail = earlier.detail;
  outcome.remark = earlier.remark;
  outcome.physical_offset = earlier.physical_offset;
}

// Sends one message, with the application's own retries, and records the outcome.
Task<SendStatus> send_message(Sender& sender) {
  const ProducerSpec& spec = sender.spec;
  const std::int64_t body_bytes = sender.next_body_bytes();
  const std::uint64_t key = sender.recorder.invoked(sender.number, body_bytes);
  const OutgoingMessage message = sender.next_message(key, body_bytes);
  SendOutcome all;
  for (int resent = 0;; ++resent) {
    SendOutcome outcome = co_await sender.producer->send(message);
    // RocketMQ rolls back a half message that is stored with any status but SEND_OK.
    if (spec.transaction && outcome.status != SendStatus::acked)
      co_await sender.producer->end_transaction(outcome, TransactionEnd::rollback);
    add_earlier_call(outcome, all);
    all = std::move(outcome);
    if (all.status == SendStatus::acked || resent == spec.resend.times) break;
    const MonotonicTime later = sender.context.clock.now() + spec.resend.pause;
    Result<void> told_to_stop = co_await sender.context.terminate.wait(later);
    if (told_to_stop || told_to_stop.error().code() == ErrorCode::cancelled) break;
  }
  sender.recorder.completed(key, all);
  if (spec.transaction && all.status == SendStatus::acked) {
    const TransactionEnd end = LocalTransactions{*spec.transaction, sender.recorder}.execute(key);
    co_await sender.producer->end_transaction(all, end);
  }
  co_return all.status;
}

Task<void> run_slot(Sender& sender) {
  Event& terminate = sender.context.terminate;
  while (!terminate.is_set()) {
    const MonotonicTime due = sender.claim_due_time();
    if (due > sender.context.clock.now()) {
      Result<void> told_to_stop = co_await terminate.wait(due);
      if (told_to_stop || told_to_stop.error().code() == ErrorCode::cancelled) co_return;
    }
    if (sender.has_sent_all()) co_return;
    const SendStatus status = co_await send_message(sender);
    if (status == SendStatus::acked || sender.spec.rate_per_second > 0) continue;
    const MonotonicTime later = sender.context.clock.now() + kPauseAfterFailure;
    Result<void> told_to_stop = co_await terminate.wait(later);
    if (told_to_stop || told_to_stop.error().code() == ErrorCode::cancelled) co_return;
  }
}

ProducerOptions options_of(const ProducerSpec& spec, Recorder& recorder) {
  ProducerOptions options;
  options.producer_group = spec.name;
  options.send_timeout = spec.timeout;
  options.retries = spec.retries;
  options.retry_not_stored = spec.retry_not_stored;
  options.default_topic_queue_nums = spec.queues;
  options.latency_fault_tolerance = spec.latency_fault_tolerance;
  options.route_poll = spec.route_poll;
  options.attempt_timeout = spec.attempt_timeout;
  if (spec.transaction) {
    options.check_transaction = [local = LocalTransactions{*spec.transaction, recorder}](
                                    std::uint64_t key, std::int64_t number) {
      return local.check(key, number);
    };
  }
  return options;
}

std::unique_ptr<Producer> make_producer(Context& context, const ProducerSpec& spec,
                                        Destination destination, Recorder& recorder) {
  ProducerOptions options = options_of(spec, recorder);
  if (destination.name_servers.failover == NameServerFailover::legacy) {
    options.reconnect_delay = kLegacyReconnectDelay;
    options.short_attempts_keep_connection = true;
  }
  if (destination.broker) {
    return std::make_unique<Producer>(context, *destination.broker, options, spec.name);
  }
  return std::make_unique<Producer>(context, std::move(destination.name_servers), options,
                                    spec.name);
}

}  // namespace

Task<void> run_producer(Context& context, const ProducerSpec& spec, Destination destination,
                        Recorder& recorder) {
  Sender sender{context,
                spec,
                recorder,
                make_producer(context, spec, std::move(destination), recorder),
                SharedBytes::copy_of(spec.topic),
                context.clock.now(),
                recorder.producer(spec.name, spec.timeout, spec.topic)};
  reports::ProducerRecord& record = recorder.history().producers.at(sender.number);
  record.delay_level = spec.delay_level;
  record.transactional = spec.transaction.has_value();
  record.sends_max = spec.messages.value_or(INT64_MAX);
  record.through_proxy = spec.through_proxy;
  TaskScope slots(context.scope);
  for (int i = 0; i < spec.in_flight; ++i) slots.spawn(run_slot(sender));
  co_await slots.join();
  if (spec.messages) {
    // It stays up after its last message, to answer the brokers' checks.
    [[maybe_unused]] Result<void> told_to_stop = co_await context.terminate.wait();
  }
  co_await sender.producer->close();
}

}  // namespace drydock::scenarios
