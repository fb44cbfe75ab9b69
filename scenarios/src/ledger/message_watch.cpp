#include "scenarios/src/ledger/message_watch.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "engine/wire/heartbeat.hpp"
#include "engine/wire/message_properties.hpp"
#include "engine/wire/pull_message.hpp"
#include "scenarios/src/audit/record_decoder.hpp"

namespace drydock::scenarios {
namespace {

constexpr std::int32_t kChangeInvisibleTime = 200'053;  // RequestCode.CHANGE_MESSAGE_INVISIBLETIME
// A broker drops a silent consumer after channelExpiredTimeout, which it checks every 10 s.
constexpr Duration kConsumerExpiry = Duration::s(130);
constexpr std::int64_t kFirstRetryLevel = 3;  // AbstractSendMessageProcessor.consumerSendMsgBack
// A consumer that dies sooner after a delivery has probably not processed the message. Its next
// delivery then does not test whether the consumer is idempotent.
constexpr Duration kProcessingTime = Duration::ms(100);
constexpr std::int64_t kDelayMsMax = std::int64_t{365} * 86'400'000;

Duration bounded_ms(std::int64_t ms) {
  return Duration::ms(std::clamp<std::int64_t>(ms, 0, kDelayMsMax));
}

}  // namespace

void MessageWatch::ended(const std::string& program, int incarnation, bool may_be_unnoticed,
                         std::int64_t now_ns) {
  ended_ns_[{program, incarnation}] = now_ns_ = now_ns;
  // Its queues wait until the broker has dropped it.
  if (may_be_unnoticed && consumers_.contains({program, incarnation})) expect_in(kConsumerExpiry);
}

bool MessageWatch::has_backlog() const {
  return std::ranges::any_of(
      queues_, [](const auto& each) { return each.second.committed < each.second.end; });
}

std::optional<std::string> MessageWatch::group_without_checker() const {
  const auto runs = [this](const Incarnation& each) { return !ended_ns_.contains(each); };
  for (const std::string& group : transactional_groups_) {
    if (!producers_.contains(group) || std::ranges::none_of(producers_.at(group), runs))
      return group;
  }
  return std::nullopt;
}

MessageWatch::Queue& MessageWatch::queue_of(const BrokerLink& link,
                                            const RemotingCommand& request) {
  return queues_[{header_field(request, "consumerGroup"), link.broker_group,
                  header_field(request, "topic"), header_number(request, "queueId")}];
}

void MessageWatch::commit(Queue& queue, std::int64_t offset) {
  if (std::exchange(queue.committed, offset) != offset) expect_in(Duration());
}

void MessageWatch::expect_in(Duration delay) {
  active_until_ns_ = std::max(active_until_ns_, now_ns_ + delay.count_ns());
}

Duration MessageWatch::delay_of_level(std::int64_t level) const {
  const std::int32_t effective = conf_.store.delay_levels.effective(level);
  return effective == 0 ? Duration() : bounded_ms(conf_.store.delay_levels.delay_ms(effective));
}

void MessageWatch::take_request(const BrokerLink& link, const RemotingCommand& request,
                                std::int64_t now_ns) {
  now_ns_ = now_ns;
  if (is_pull_request(request)) {
    // A broadcasting consumer keeps its offsets to itself.
    Queue& queue = queue_of(link, request);
    const std::int64_t next = header_number(request, "queueOffset");
    if (const auto answer = queue.answers.extract({link.program, link.incarnation});
        answer && answer.mapped().next_offset == next) {
      for (const Delivery& delivery : answer.mapped().deliveries) count_as_taken(delivery);
    }
    if ((header_number(request, "sysFlag") & pull_flag::kCommitOffset) != 0) {
      commit(queue, header_number(request, "commitOffset"));
    } else if (queue.committed < 0 || next < queue.committed ||
               broadcasting_.contains(header_field(request, "consumerGroup"))) {
      commit(queue, next);
    }
  } else if (request.is(RequestCode::update_consumer_offset)) {
    commit(queue_of(link, request),
           std::max<std::int64_t>(0, header_number(request, "commitOffset")));
  } else if (request.is(RequestCode::consumer_send_msg_back)) {
    const std::int64_t level = header_number(request, "delayLevel");
    const std::int64_t earlier = retries_[{link.broker_group, header_number(request, "offset")}];
    const bool is_dead = !header_field(request, "maxReconsumeTimes").empty() &&
                         earlier >= header_number(request, "maxReconsumeTimes");
    if (!is_dead) expect_in(delay_of_level(level == 0 ? kFirstRetryLevel + earlier : level));
  } else if (request.head.code == kChangeInvisibleTime) {
    expect_in(bounded_ms(header_number(request, "invisibleTime")));
  } else if (request.is(RequestCode::end_transaction)) {
    // The broker checks again if the outcome is unknown, or if this one-way request is lost.
    expect_in(conf_.transaction_check_interval);
  } else if (request.is(RequestCode::heart_beat)) {
    const Heartbeat heartbeat = decode_heartbeat(request.body.span()).value_or(Heartbeat());
    for (const std::string& group : heartbeat.producer_groups)
      producers_[group].emplace(link.program, link.incarnation);
    for (const ConsumerData& consumer : heartbeat.consumers) {
      consumers_.emplace(link.program, link.incarnation);
      const std::string& first =
          members_.try_emplace({consumer.group, heartbeat.client_id}, link.program).first->second;
      if (first != link.program && consumer.model != MessageModel::broadcasting) {
        shared_client_id_ = fmt::format("{} and {} have the same client id in the group {}", first,
                                        link.program, consumer.group);
      }
      if (consumer.model == MessageModel::broadcasting) broadcasting_.insert(consumer.group);
    }
  } else if (request.is(RequestCode::send_message) || request.is(RequestCode::send_message_v2)) {
    take_send(request);
  }
}

void MessageWatch::take_send(const RemotingCommand& request) {
  const std::string properties =
      header_field(request, request.is(RequestCode::send_message) ? "properties" : "i");
  const auto number = [&properties](std::string_view name) {
    return std::clamp<std::int64_t>(number_or_zero(find_property(properties, name)), 0,
                                    INT64_MAX / 1000);
  };
  expect_in(delay_of_level(number(property::kDelay)));
  const std::int64_t timer_ms =
      std::max({number(property::kTimerDelaySeconds) * 1000, number(property::kTimerDelayMs),
                number(property::kTimerDeliverMs) - epoch_ms_ - now_ns_ / 1'000'000});
  has_timed_messages_ = has_timed_messages_ || timer_ms > 0;
  expect_in(bounded_ms(timer_ms));
  if (find_property(properties, property::kTransactionPrepared) != "true") return;
  transactional_groups_.emplace(find_property(properties, property::kProducerGroup));
  const Duration immunity = bounded_ms(number(property::kCheckImmunitySeconds) * 1000);
  expect_in(std::max(immunity, conf_.transaction_timeout) + conf_.transaction_check_interval);
}

void MessageWatch::take_response(const BrokerLink& link, const RemotingCommand& request,
                                 const RemotingCommand& response, std::int64_t now_ns) {
  now_ns_ = now_ns;
  if (response.is(ResponseCode::request_code_not_supported))
    refused_.emplace(request.head.code, link.program);
  const bool pops = request.head.code == kPopMessageCode;
  if (!pops && !is_pull_request(request)) return;
  if (const auto place = decode_pull_message_response(response.ext_fields.span()); place && !pops)
    queue_of(link, request).end = place->max.value();
  if (!response.is(ResponseCode::success)) return;
  // A popped message that is not acknowledged comes again after this time.
  expect_in(bounded_ms(header_number(request, "invisibleTime")));
  Answer answer{header_number(response, "nextBeginOffset"), {}};
  for_each_record(response.body.span(),
                  [&](std::span<const std::byte> bytes, const RecordView& record) {
                    answer.deliveries.push_back(count_delivery(link, request, bytes, record));
                  });
  if (pops) {
    for (const Delivery& delivery : answer.deliveries) count_as_taken(delivery);
  } else {
    queue_of(link, request).answers[{link.program, link.incarnation}] = std::move(answer);
  }
}

// A producer that repeats a send keeps the message's UNIQ_KEY, and so does a retry. The messages
// of a batch share that key, and differ in their bodies.
MessageWatch::Delivery MessageWatch::count_delivery(const BrokerLink& link,
                                                    const RemotingCommand& request,
                                                    std::span<const std::byte> bytes,
                                                    const RecordView& record) {
  const std::string group = header_field(request, "consumerGroup");
  const std::int32_t times = decode_record(bytes).reconsume_times;
  if (times > 0) retries_[{link.broker_group, record.physical_offset}] = times;
  std::string id(find_property(as_text(record.properties), property::kUniqueKey));
  if (id.empty())
    id = fmt::format("{} {} {}", link.broker_group, record.physical_offset, record.store_ms);
  id += fmt::format(" {}", std::hash<std::string_view>()(as_text(record.body)));
  if (broadcasting_.contains(group)) id += " " + link.program;
  GroupCounts& counts = groups_[group];
  counts.programs.insert(link.program);
  if (delivered_.empty()) first_delivery_ns_ = now_ns_;
  counts.redeliveries += delivered_.emplace(group, id).second ? 0 : 1;
  return {{group, id}, {link.program, link.incarnation}, now_ns_, times, !is_pull_request(request)};
}

void MessageWatch::count_as_taken(const Delivery& delivery) {
  const auto [entry, is_first] = taken_.try_emplace(delivery.message, delivery);
  if (is_first) return;
  const Delivery& earlier = entry->second;
  const auto ended = ended_ns_.find(earlier.receiver);
  const bool has_ended = ended != ended_ns_.end();
  const bool had_time = !has_ended || committing_.contains(earlier.receiver) ||
                        ended->second - earlier.at_ns >= kProcessingTime.count_ns();
  // A retry follows an attempt that has failed. But pop also counts the death of a consumer as one.
  const bool is_retry =
      delivery.reconsume_times > earlier.reconsume_times && !(delivery.is_popped && has_ended);
  if (!is_retry && had_time) {
    ++groups_[delivery.message.first].after_processing;
  } else {
    entry->second = delivery;
  }
}

}  // namespace drydock::scenarios
