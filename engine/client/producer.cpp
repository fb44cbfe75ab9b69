#include "engine/client/producer.hpp"

#include <algorithm>
#include <array>

#include "engine/client/routes.hpp"
#include "engine/client/send_outcome.hpp"
#include "engine/client/slow_brokers.hpp"
#include "engine/client/transaction_client.hpp"
#include "engine/wire/compression.hpp"
#include "engine/wire/message_properties.hpp"
#include "engine/wire/message_record.hpp"
#include "engine/wire/send_message.hpp"

namespace drydock {

namespace {

constexpr Duration kEarly = Duration::ms(10);  // When a buggify site makes an attempt impatient.
constexpr Duration kCloseIfLeft = Duration::ms(100);
constexpr int kCompressionLevel = 5;  // That of RocketMQ's client.

// FNV-1a, 32 bits.
std::int32_t hash_of(std::string_view name) {
  std::uint32_t hash = 0x811c9dc5;
  for (const char c : name) hash = (hash ^ static_cast<std::uint8_t>(c)) * 0x01000193;
  return static_cast<std::int32_t>(hash);
}

// What RocketMQ's client takes an attempt for: an exception of its own, of the broker, or of the
// connection.
AttemptEnd end_of(const SendAttempt& attempt) {
  switch (attempt.detail) {
    case SendDetail::timed_out:
    case SendDetail::connection_lost:
    case SendDetail::malformed_response:
    case SendDetail::not_connected: return AttemptEnd::lost;
    case SendDetail::no_broker:
    case SendDetail::cancelled: return AttemptEnd::answered;
    default: break;
  }
  return attempt.status == SendStatus::failed ? AttemptEnd::refused : AttemptEnd::answered;
}

}  // namespace

class Producer::Implementation {
 public:
  Implementation(Context& context, ProducerOptions options, std::string_view name)
      : context_(context),
        options_(std::move(options)),
        loader_(hash_of(name)),
        in_flight_(std::clamp<std::uint32_t>(options_.sends_in_flight_max, 1, kInFlightMax)),
        selector_(first_queue(context, name)),
        after_failure_(context.random.stream("queue-after-failure/" + std::string(name))),
        brokers_(context, {options_.connect_timeout, options_.reconnect_delay,
                           options_.reconnect_delay_max}) {}

  void send_to(Endpoint broker) {
    ENSURE(!options_.check_transaction);
    broker_ = broker;
  }
  void ask(NameServers name_servers) {
    ENSURE(!name_servers.endpoints.empty());
    const RouteOptions options{.name_servers = std::move(name_servers.endpoints),
                               .failover = name_servers.failover,
                               .groups = {.producer_group = options_.producer_group},
                               .default_topic_queue_nums = options_.default_topic_queue_nums,
                               .poll_interval = options_.route_poll};
    routes_ = std::make_unique<Routes>(context_, options, brokers_);
    routes_->start();
    if (!options_.check_transaction) return;
    transactions_ = std::make_unique<TransactionClient>(context_, options_, brokers_, *routes_);
    brokers_.set_listener(*transactions_);
  }

  Task<SendOutcome> send(OutgoingMessage message) {
    SendOutcome outcome;
    const Deadline deadline = context_.clock.now() + options_.send_timeout;
    Result<Semaphore::Permit> slot = co_await in_flight_.acquire(1, deadline);
    if (!slot) {
      outcome.detail = slot.error().code() == ErrorCode::cancelled ? SendDetail::cancelled
                                                                   : SendDetail::not_sent_in_time;
      co_return outcome;
    }
    std::shared_ptr<const MessageQueues> queues;
    if (routes_ != nullptr) {
      std::shared_ptr<const MessageQueues> found = co_await routes_->find(topic_of(message));
      if (found->empty()) {
        outcome.detail = SendDetail::no_route;
        co_return outcome;
      }
      queues = std::move(found);
    }
    const MessageIdText unique_key = next_unique_key();
    std::string last_broker;
    for (int i = 0; i <= options_.retries; ++i) {
      if (context_.clock.now() >= deadline) break;
      const Target target = choose(message, queues.get(), last_broker);
      const bool last = i == options_.retries;
      AttemptResult attempt = co_await attempt_send(message, target, unique_key, deadline, last);
      const bool not_stored = attempt.receipt && attempt.attempt.status != SendStatus::acked;
      const bool again =
          !last && (retry_after(attempt.attempt) || (not_stored && options_.retry_not_stored));
      if (options_.latency_fault_tolerance) remember(target, attempt.attempt);
      note_attempt(outcome, attempt);
      if (!again) break;
      last_broker = target.broker_name;
    }
    if (outcome.status == SendStatus::acked) {
      context_.observer.event(EventName::send_acknowledged, static_cast<std::int64_t>(message.key),
                              outcome.physical_offset->value());
    }
    co_return outcome;
  }

  Task<void> end_transaction(const SendOutcome& sent, TransactionEnd end) {
    ENSURE(transactions_ != nullptr);
    if (!sent.returned || !sent.physical_offset || !sent.queue_offset) co_return;
    const Endpoint broker = sent.attempts.back().broker;
    const MessageIdText id = encode_offset_message_id({broker, *sent.physical_offset});
    HalfMessage half{broker, *sent.queue_offset, *sent.physical_offset, std::string(view_of(id))};
    co_await transactions_->end(std::move(half), end);
  }

  Task<void> close() {
    if (transactions_ != nullptr) co_await transactions_->close();
    if (routes_ != nullptr) co_await routes_->close();
    co_await brokers_.close();
  }

 private:
  // Heartbeats take a call of a connection, too.
  static constexpr std::uint32_t kInFlightMax = RequestConnection::kCallsMax - 1;

  // Where one attempt goes.
  struct Target {
    std::string broker_name;  // Empty without name servers.
    std::int32_t queue_id = 0;
    std::optional<Endpoint> broker;
  };

  static std::uint32_t first_queue(Context& context, std::string_view name) {
    RandomStream stream = context.random.stream("first-queue/" + std::string(name));
    return static_cast<std::uint32_t>(stream.next());
  }
  static std::string topic_of(const OutgoingMessage& message) {
    return std::string(as_text(message.topic.span()));
  }

  // The queue is chosen from the list that the send began with; its broker's address is the latest.
  Target choose(const OutgoingMessage& message, const MessageQueues* queues,
                std::string_view last_broker) {
    if (queues == nullptr) return {.queue_id = message.queue_id, .broker = broker_};
    const MessageQueue& queue = next_queue(*queues, last_broker);
    return {queue.broker_name, queue.queue_id, routes_->master_of(queue.broker_name)};
  }
  const MessageQueue& next_queue(const MessageQueues& queues, std::string_view last_broker) {
    if (!options_.latency_fault_tolerance) return selector_.next(queues, last_broker);
    // A further attempt goes on somewhere else in the list.
    if (!last_broker.empty()) selector_.begin_at(static_cast<std::uint32_t>(after_failure_.next()));
    return slow_brokers_.next(selector_, queues, last_broker, context_.clock.now());
  }
  void remember(const Target& target, const SendAttempt& attempt) {
    if (target.broker_name.empty()) return;
    slow_brokers_.note(target.broker_name, end_of(attempt), attempt.completed - attempt.invoked,
                       attempt.completed);
  }

  Task<AttemptResult> attempt_send(const OutgoingMessage& message, Target target,
                                   const MessageIdText& unique_key, Deadline deadline, bool last) {
    AttemptResult result;
    result.attempt.id = ++attempts_;
    result.attempt.invoked = context_.clock.now();
    result.attempt.queue_id = target.queue_id;
    if (!target.broker) {
      result.attempt.detail = SendDetail::no_broker;
      result.attempt.completed = context_.clock.now();
      co_return result;
    }
    result.attempt.broker = *target.broker;
    RequestConnection& connection = brokers_.to(*target.broker);
    const Deadline limit = attempt_deadline(deadline, last);
    Result<void> ready = co_await connection.ready(limit);
    if (!ready) {
      result.attempt.detail = ready.error().code() == ErrorCode::cancelled
                                  ? SendDetail::cancelled
                                  : SendDetail::not_connected;
      result.attempt.completed = context_.clock.now();
      co_return result;
    }
    const Duration left = limit - context_.clock.now();
    RequestConnection::Call call(connection);
    connection.send(call, encode(message, unique_key, result.attempt, call.opaque()));
    Result<void> done = co_await call.done().wait(limit);
    result.attempt.completed = context_.clock.now();
    result.attempt.status = SendStatus::unknown;
    if (!done) {
      const bool cancelled = done.error().code() == ErrorCode::cancelled;
      result.attempt.detail = cancelled ? SendDetail::cancelled : SendDetail::timed_out;
      if (!cancelled) close_after_timeout(connection, left, limit - result.attempt.invoked);
    } else if (call.state() == RequestConnection::Call::State::lost) {
      result.attempt.detail = SendDetail::connection_lost;
    } else {
      read_response(call.response(), result);
    }
    co_return result;
  }

  Deadline attempt_deadline(Deadline whole, bool last) {
    const MonotonicTime now = context_.clock.now();
    Deadline limit = whole;
    if (!last && options_.attempt_timeout) limit = std::min(limit, now + *options_.attempt_timeout);
    if (context_.chaos.fire(BuggifySite::client_retry_early)) limit = std::min(limit, now + kEarly);
    return limit;
  }

  // RocketMQ's client closes the connection of a synchronous request that timed out, unless
  // connecting used up most of the attempt's time (NettyRemotingClient.invokeSync).
  void close_after_timeout(RequestConnection& connection, Duration had, Duration attempt) const {
    if (!options_.close_connection_on_timeout) return;
    // RocketMQ counts whole milliseconds, so an attempt with less than one never closes it.
    const bool close = options_.short_attempts_keep_connection
                           ? had > options_.send_timeout / 4
                           : had.count_ms() > attempt.count_ms() / 4;
    if (had > kCloseIfLeft || close) connection.disconnect();
  }

  SharedBytes encode(const OutgoingMessage& message, const MessageIdText& unique_key,
                     const SendAttempt& attempt, std::int32_t opaque) {
    const DecimalText key(message.key);
    const DecimalText attempt_text(attempt.id);
    const DecimalText level(message.delay_level);
    const bool half = transactions_ != nullptr;
    const std::array parts = {
        Property{property::kKeys, key.view()},
        Property{property::kTags, as_text(message.tags.span())},
        Property{property::kWait, message.wait_store_ok ? "true" : "false"},
        Property{property::kUniqueKey, view_of(unique_key)},
        Property{property::kAttempt, attempt_text.view()},
        Property{property::kDelay, message.delay_level > 0 ? level.view() : ""},
        Property{property::kTransactionPrepared, half ? "true" : ""},
        Property{property::kProducerGroup, half ? std::string_view(options_.producer_group) : ""}};
    const SharedBytes properties = encode_properties(parts);
    SendMessageHeader header;
    header.producer_group = options_.producer_group;
    header.topic = as_text(message.topic.span());
    header.default_topic_queue_nums = options_.default_topic_queue_nums;
    header.queue_id = attempt.queue_id;
    header.born_timestamp_ms = context_.clock.wall_now().count_ms();
    header.properties = as_text(properties.span());
    if (half) header.sys_flag = sys_flag::kTransactionPrepared;
    const CommandHead head = request_head(RequestCode::send_message_v2, opaque);
    if (!options_.compress_from_bytes || message.body.size() < *options_.compress_from_bytes) {
      return encode_command(head, header, {}, message.body.span());
    }
    header.sys_flag |= sys_flag::kCompressed | sys_flag::kCompressionZlib;
    const SharedBytes compressed = deflate_bytes(message.body.span(), kCompressionLevel);
    return encode_command(head, header, {}, compressed.span());
  }

  MessageIdText next_unique_key() {
    const UniqueKey key{.address = context_.network.address(),
                        .process = static_cast<std::int16_t>(context_.scope.process().id().value()),
                        .loader = loader_,
                        .made = context_.clock.wall_now(),
                        .counter = static_cast<std::int16_t>(sends_++)};
    return encode_unique_key(key);
  }

  Context& context_;
  ProducerOptions options_;
  std::int32_t loader_;
  std::uint64_t attempts_ = 0;
  std::uint16_t sends_ = 0;
  Semaphore in_flight_;
  QueueSelector selector_;
  RandomStream after_failure_;  // Where further attempts go on, with latency fault tolerance.
  SlowBrokers slow_brokers_;
  BrokerConnections brokers_;
  Endpoint broker_;                                  // Without name servers.
  std::unique_ptr<Routes> routes_;                   // With them.
  std::unique_ptr<TransactionClient> transactions_;  // Null unless it sends transactions.
};

Producer::Producer(Context& context, Endpoint broker, ProducerOptions options,
                   std::string_view name)
    : implementation_(std::make_unique<Implementation>(context, std::move(options), name)) {
  implementation_->send_to(broker);
}

Producer::Producer(Context& context, NameServers name_servers, ProducerOptions options,
                   std::string_view name)
    : implementation_(std::make_unique<Implementation>(context, std::move(options), name)) {
  implementation_->ask(std::move(name_servers));
}

Producer::~Producer() = default;

Task<SendOutcome> Producer::send(OutgoingMessage message) {
  return implementation_->send(std::move(message));
}

Task<void> Producer::end_transaction(const SendOutcome& sent, TransactionEnd end) {
  return implementation_->end_transaction(sent, end);
}

Task<void> Producer::close() { return implementation_->close(); }

}  // namespace drydock
