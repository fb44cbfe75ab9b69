#include "scenarios/src/ledger/ledger_keeper.hpp"

#include <fmt/format.h>

#include <ranges>

#include "engine/wire/compression.hpp"
#include "engine/wire/end_transaction.hpp"
#include "engine/wire/heartbeat.hpp"
#include "engine/wire/java_string.hpp"
#include "engine/wire/message_batch.hpp"
#include "engine/wire/message_properties.hpp"
#include "engine/wire/pull_message.hpp"
#include "engine/wire/tag_expression.hpp"

namespace drydock::scenarios {
namespace {

using reports::MessageEvent;
using reports::WireAttempt;

constexpr std::size_t kKeptBodyBytes = 16 << 10;
constexpr std::size_t kInflatedBodyBytesMax = 4 << 20;
constexpr std::string_view kRetryTopicPrefix = "%RETRY%";
constexpr std::int64_t kTimerSecondsMax = std::int64_t{1} << 32;

// A producer that repeats a send keeps the message's UNIQ_KEY, and so does a retry. The messages of
// a batch can share that key, and a simple client has none.
std::string identity_of(std::string_view unique_key, std::int64_t born_ms,
                        std::span<const std::byte> body) {
  return fmt::format("{} {}", unique_key.empty() ? std::to_string(born_ms) : unique_key,
                     std::hash<std::string_view>()(as_text(body)));
}

// The record of a batch has the key of its message, and then that of the batch.
std::string_view first_unique_key(std::string_view properties) {
  PropertyReader reader(properties);
  for (Property each; reader.next(each);) {
    if (each.name == property::kUniqueKey) return each.value;
  }
  return {};
}

std::string readable_body(std::span<const std::byte> body, std::int32_t flags) {
  std::string text(as_text(body));
  if ((flags & sys_flag::kCompressed) != 0)
    text = inflate_bytes(body, kInflatedBodyBytesMax).value_or("");
  return text.substr(0, kKeptBodyBytes);
}

std::optional<SendMessageHeader> header_of_send(const RemotingCommand& request) {
  SendMessageHeader header;
  const auto decode = request.is(RequestCode::send_message) ? decode_send_message_v1_header
                                                            : decode_send_message_header;
  // A broker refuses a header that lacks a field, so only the topic is needed here.
  decode(request.ext_fields.span(), header);
  return header.topic.empty() ? std::nullopt : std::optional(header);
}

// Returns the queue offsets that the request commits, as [first, end).
std::pair<std::int64_t, std::int64_t> committed_range(const RemotingCommand& request) {
  if (request.head.code == kAckMessageCode) {
    const std::int64_t offset = header_number(request, "offset");
    return {offset, offset == INT64_MAX ? offset : offset + 1};
  }
  const bool commits = request.is(RequestCode::update_consumer_offset) ||
                       (is_pull_request(request) &&
                        (header_number(request, "sysFlag") & pull_flag::kCommitOffset) != 0);
  return {0, commits ? std::max<std::int64_t>(header_number(request, "commitOffset"), 0) : 0};
}

void take_filter(std::string_view type, const std::vector<std::int32_t>& tag_codes,
                 reports::FollowedReader& reader) {
  reader.has_unknown_filter = reader.has_unknown_filter || !(type.empty() || type == "TAG");
  const std::set<std::int32_t> codes(tag_codes.begin(), tag_codes.end());
  reader.filters.insert(codes);
  reader.tag_codes.insert(tag_codes.begin(), tag_codes.end());
}

}  // namespace

void LedgerKeeper::take_request(const BrokerLink& link, OpenRequest& request, std::int64_t now_ns) {
  now_ns_ = now_ns;
  const RemotingCommand& command = request.command;
  if (is_send_request(command)) take_send(link, request);
  if (command.is(RequestCode::end_transaction)) take_transaction_end(link, command);
  if (MessageEvent* const delivery = delivery_returned_by(link, command))
    delivery->asks_for_retry = true;
  if (command.is(RequestCode::heart_beat)) take_heartbeat(link, command);
  if (is_pull_request(command) || command.head.code == kPopMessageCode) take_pull(link, command);
  commit(link, command);
}

void LedgerKeeper::take_send(const BrokerLink& link, OpenRequest& request) {
  const RemotingCommand& command = request.command;
  const std::optional<SendMessageHeader> header = header_of_send(command);
  if (!header) return cannot_decode(link.program, "a send with an unknown header");
  if (header->topic.starts_with(kRetryTopicPrefix)) {
    // A client sends a failed message itself if the broker has not taken it back.
    const auto message = find(
        {.body = command.body.span(), .topic = header->topic, .properties = header->properties});
    if (message) request.attempts.emplace_back(*message, SIZE_MAX);
    return;
  }
  if (is_internal_topic(header->topic)) return;
  const auto add = [&](std::string_view properties, std::span<const std::byte> body) {
    const std::size_t index = message_for(link, *header, properties, body);
    std::vector<WireAttempt>& attempts = ledger_.messages[index].attempts;
    request.attempts.emplace_back(index, attempts.size());
    attempts.push_back({now_ns_, link.broker, link.address, header->queue_id, link.program});
  };
  if (header->batch) {
    BatchReader batch(command.body.span());
    for (BatchedMessage each; batch.next(each);) add(as_text(each.properties), each.body);
    if (!batch.ok()) cannot_decode(link.program, "a batch in an unknown format");
  } else {
    add({}, command.body.span());
  }
  if (!command.is_one_way()) return;
  end_without_answer(request, WireAttempt::End::one_way, now_ns_);
  latest_send_ns_ = now_ns_;
  add_to_stream(link, request);
}

void LedgerKeeper::add_to_stream(const BrokerLink& link, const OpenRequest& request) {
  if (request.attempts.empty() || request.attempts.front().second == SIZE_MAX) return;
  const auto [index, attempt] = request.attempts.front();
  const reports::FollowedMessage& message = ledger_.messages[index];
  SendStream& stream = streams_[{link.program, message.topic}];
  const std::int64_t sent_ns = message.attempts[attempt].sent_ns;
  stream.sent_ns.insert(std::ranges::upper_bound(stream.sent_ns, sent_ns), sent_ns);
  stream.broker_groups.insert(link.broker_group);
}

std::size_t LedgerKeeper::message_for(const BrokerLink& link, const SendMessageHeader& header,
                                      std::string_view own_properties,
                                      std::span<const std::byte> body) {
  std::string properties(own_properties);
  if (!properties.empty() && !properties.ends_with(kPropertyEnd)) properties += kPropertyEnd;
  properties += header.properties;
  const std::string id(first_unique_key(properties));
  const std::string identity = identity_of(id, header.born_timestamp_ms, body);
  if (const auto known = find(identity, std::span(&header.topic, 1))) return *known;
  const std::size_t index = ledger_.messages.size();
  by_identity_.emplace(identity, index);
  if (const std::string_view last = find_property(properties, property::kUniqueKey); last != id)
    by_identity_.emplace(identity_of(last, 0, body), index);
  const auto number = [&properties](std::string_view name) {
    return std::clamp<std::int64_t>(number_or_zero(find_property(properties, name)), 0,
                                    kTimerSecondsMax * 1000);
  };
  ledger_.messages.push_back(
      {.program = link.program,
       .topic = std::string(header.topic),
       .id = id,
       .properties = properties,
       .body = readable_body(body, header.sys_flag),
       .body_bytes = std::ssize(body),
       .tag_code = java_string_hash(find_property(properties, property::kTags)),
       .is_transactional = find_property(properties, property::kTransactionPrepared) == "true",
       .delay_level =
           static_cast<std::int32_t>(std::min<std::int64_t>(number(property::kDelay), INT32_MAX)),
       .delay_ms =
           std::max({std::min(number(property::kTimerDelaySeconds), kTimerSecondsMax) * 1000,
                     number(property::kTimerDelayMs),
                     number(property::kTimerDeliverMs) - epoch_ms_ - now_ns_ / 1'000'000})});
  return index;
}

// If `topics` is empty, any topic will do.
std::optional<std::size_t> LedgerKeeper::find(const std::string& identity,
                                              std::span<const std::string_view> topics) const {
  const auto [first, last] = by_identity_.equal_range(identity);
  for (const auto& [name, index] : std::ranges::subrange(first, last)) {
    if (topics.empty() || std::ranges::count(topics, ledger_.messages[index].topic) > 0)
      return index;
  }
  return std::nullopt;
}

// A program can pass a message on to another topic without a new key, so the topic counts too.
std::optional<std::size_t> LedgerKeeper::find(const DecodedRecord& record) const {
  const std::string_view properties = record.properties;
  const std::array origins = {find_property(properties, property::kRetryTopic),
                              find_property(properties, property::kRealTopic)};
  for (const std::string_view key :
       {first_unique_key(properties), find_property(properties, property::kUniqueKey),
        std::string_view()}) {
    const std::string identity = identity_of(key, record.born_ms, record.body);
    std::optional<std::size_t> found = find(identity, std::span(&record.topic, 1));
    if (!found && is_internal_topic(record.topic)) found = find(identity, origins);
    if (!found && is_internal_topic(record.topic)) found = find(identity, {});
    if (found) return found;
  }
  return std::nullopt;
}

void LedgerKeeper::end_without_answer(const OpenRequest& request, WireAttempt::End end,
                                      std::int64_t now_ns) {
  for (const auto& [message, attempt] : request.attempts) {
    if (attempt == SIZE_MAX) continue;
    ledger_.messages[message].attempts[attempt].end = end;
    ledger_.messages[message].attempts[attempt].ended_ns = now_ns;
  }
}

bool LedgerKeeper::take_answer(const BrokerLink& link, const OpenRequest& request,
                               const RemotingCommand& answer, std::int64_t now_ns) {
  now_ns_ = now_ns;
  const RemotingCommand& command = request.command;
  if (is_send_request(command)) take_receipt(link, request, answer);
  if (!answer.is(ResponseCode::success)) return false;
  if (command.is(RequestCode::consumer_send_msg_back)) {
    const auto found = by_place_.find({link.broker_group, header_number(command, "offset")});
    if (found != by_place_.end())
      take_send_back(link, header_field(command, "group"), found->second);
  }
  if (!is_pull_request(command) && command.head.code != kPopMessageCode) return false;
  bool delivers = false;
  for_each_record(answer.body.span(), [&](std::span<const std::byte> bytes, const RecordView&) {
    delivers = take_delivery(link, command, decode_record(bytes)) || delivers;
  });
  return delivers;
}

// The answer to a batch has the id of each message, with commas between them.
void LedgerKeeper::take_receipt(const BrokerLink& link, const OpenRequest& request,
                                const RemotingCommand& answer) {
  end_without_answer(request, WireAttempt::End::answered, now_ns_);
  if (answer.is(ResponseCode::success)) add_to_stream(link, request);
  const std::string all_ids = header_field(answer, "msgId");
  std::string_view ids = all_ids;
  for (const auto& [message, index] : request.attempts) {
    if (index == SIZE_MAX) {
      const std::string_view topic =
          header_of_send(request.command).value_or(SendMessageHeader()).topic;
      if (confirms_storing(answer))
        take_send_back(link, topic.substr(kRetryTopicPrefix.size()), message);
      continue;
    }
    WireAttempt& attempt = ledger_.messages[message].attempts[index];
    attempt.code = answer.head.code;
    attempt.remark = as_text(answer.remark.span());
    if (attempt.is_acked()) {
      latest_send_ns_ = std::max(latest_send_ns_, attempt.sent_ns);
      latest_acked_ns_[link.broker_group] =
          std::max(latest_acked_ns_[link.broker_group], attempt.sent_ns);
    }
    const std::string_view id = ids.substr(0, ids.find(','));
    ids.remove_prefix(std::min(ids.size(), id.size() + 1));
    if (const std::optional<OffsetMessageId> place = decode_offset_message_id(id)) {
      attempt.physical_offset = place->offset.value();
      by_place_[{link.broker_group, attempt.physical_offset}] = message;
    }
  }
}

std::int64_t LedgerKeeper::latest_send_to_every_group_ns() const {
  // With one group, the progress of the application says enough.
  return latest_acked_ns_.size() < 2 ? INT64_MAX
                                     : std::ranges::min(latest_acked_ns_ | std::views::values);
}

void LedgerKeeper::take_question(const BrokerLink& link, const RemotingCommand& question,
                                 std::int64_t now_ns) {
  if (!question.is(RequestCode::check_transaction_state)) return;
  const std::optional<std::size_t> message = find(decode_record(question.body.span()));
  if (!message) return;
  by_place_[{link.broker_group, header_number(question, "commitLogOffset")}] = *message;
  ledger_.messages[*message].events.push_back(
      {MessageEvent::Kind::transaction_checked, now_ns, link.program});
}

void LedgerKeeper::take_transaction_end(const BrokerLink& link, const RemotingCommand& request) {
  const std::int64_t outcome = header_number(request, "commitOrRollback");
  const auto found = by_place_.find({link.broker_group, header_number(request, "commitLogOffset")});
  if (found == by_place_.end() ||
      (outcome != sys_flag::kTransactionCommit && outcome != sys_flag::kTransactionRollback))
    return;
  ledger_.messages[found->second].events.push_back(
      {outcome == sys_flag::kTransactionCommit ? MessageEvent::Kind::transaction_committed
                                               : MessageEvent::Kind::transaction_rolled_back,
       now_ns_, link.program});
}

reports::FollowedReader& LedgerKeeper::reader_for(const BrokerLink& link, const std::string& group,
                                                  const std::string& topic) {
  auto found = std::ranges::find_if(ledger_.readers, [&](const reports::FollowedReader& each) {
    return each.group == group && each.topic == topic &&
           (!each.is_broadcast || each.programs.contains(link.program));
  });
  if (found == ledger_.readers.end())
    found = ledger_.readers.insert(found, {group, topic, broadcasting_.contains(group)});
  found->programs.emplace(link.program, now_ns_);
  return *found;
}

void LedgerKeeper::take_heartbeat(const BrokerLink& link, const RemotingCommand& request) {
  const Heartbeat heartbeat = decode_heartbeat(request.body.span()).value_or(Heartbeat());
  for (const ConsumerData& consumer : heartbeat.consumers) {
    if (consumer.model == MessageModel::broadcasting) broadcasting_.insert(consumer.group);
    for (const Subscription& each : consumer.subscriptions) {
      if (is_internal_topic(each.topic)) continue;
      take_filter(each.expression_type, each.tag_codes,
                  reader_for(link, consumer.group, each.topic));
    }
  }
}

void LedgerKeeper::take_pull(const BrokerLink& link, const RemotingCommand& request) {
  const auto [program, incarnation, group, topic, queue] = position_of(link, request);
  if (is_internal_topic(topic)) return;
  reports::FollowedReader& reader = reader_for(link, group, topic);
  const bool pops = !is_pull_request(request);
  const std::string filter = header_field(request, pops ? "exp" : "subscription");
  if (!filter.empty()) {
    take_filter(header_field(request, pops ? "expType" : "expressionType"),
                parse_tag_expression(filter).value_or(std::vector<std::int32_t>()), reader);
  }
  if (pops) return;
  const std::int64_t offset = reader.positions[queue] = header_number(request, "queueOffset");
  reader.starts.emplace(queue, reports::FollowedReader::Start{now_ns_, offset});
}

bool LedgerKeeper::take_delivery(const BrokerLink& link, const RemotingCommand& request,
                                 const DecodedRecord& record) {
  const std::optional<std::size_t> index = find(record);
  if (!index) return false;
  reports::FollowedMessage& message = ledger_.messages[*index];
  auto [program, incarnation, group, topic, queue] = position_of(link, request);
  queue.queue_id = record.queue_id;
  // A program that reads dead letters is no consumer of their topic.
  if (is_internal_topic(topic) && !topic.starts_with(kRetryTopicPrefix)) return false;
  const reports::FollowedReader& reader = reader_for(link, group, message.topic);
  if (std::ranges::none_of(message.events, [&](const auto& each) { return reader.has(each); }))
    latest_delivery_ns_ = now_ns_;
  by_place_[{link.broker_group, record.physical_offset}] = *index;
  uncommitted_[{program, incarnation, group, topic, queue}].emplace(
      record.queue_offset, EventIndex(*index, message.events.size()));
  message.events.push_back({MessageEvent::Kind::delivered, now_ns_, program, group, queue,
                            record.queue_offset, record.physical_offset, record.reconsume_times,
                            is_internal_topic(topic), !is_pull_request(request)});
  return true;
}

MessageEvent* LedgerKeeper::delivery_returned_by(const BrokerLink& link,
                                                 const RemotingCommand& request) {
  if (!request.is(RequestCode::consumer_send_msg_back)) return nullptr;
  const auto found = by_place_.find({link.broker_group, header_number(request, "offset")});
  return found == by_place_.end()
             ? nullptr
             : last_delivery(link, header_field(request, "group"), found->second);
}

MessageEvent* LedgerKeeper::last_delivery(const BrokerLink& link, std::string_view group,
                                          std::size_t message) {
  std::vector<MessageEvent>& events = ledger_.messages[message].events;
  const auto delivery = std::find_if(events.rbegin(), events.rend(), [&](const MessageEvent& each) {
    return each.kind == MessageEvent::Kind::delivered && each.group == group &&
           each.program == link.program;
  });
  return delivery == events.rend() ? nullptr : &*delivery;
}

void LedgerKeeper::take_send_back(const BrokerLink& link, std::string_view group,
                                  std::size_t message) {
  const MessageEvent* const delivery = last_delivery(link, group, message);
  if (delivery == nullptr) return;
  MessageEvent event = *delivery;
  event.kind = MessageEvent::Kind::sent_back;
  event.at_ns = now_ns_;
  ledger_.messages[message].events.push_back(std::move(event));
}

LedgerKeeper::Position LedgerKeeper::position_of(const BrokerLink& link,
                                                 const RemotingCommand& request) {
  return {link.program,
          link.incarnation,
          header_field(request, "consumerGroup"),
          header_field(request, "topic"),
          {link.broker_group, static_cast<std::int32_t>(header_number(request, "queueId"))}};
}

bool LedgerKeeper::would_commit(const BrokerLink& link, const RemotingCommand& request) const {
  const auto [first, end] = committed_range(request);
  const auto open =
      first == end ? uncommitted_.end() : uncommitted_.find(position_of(link, request));
  return open != uncommitted_.end() &&
         open->second.lower_bound(first) != open->second.lower_bound(end);
}

void LedgerKeeper::commit(const BrokerLink& link, const RemotingCommand& request) {
  if (!would_commit(link, request)) return;
  const auto [first, end] = committed_range(request);
  auto& open = uncommitted_.at(position_of(link, request));
  const auto range = std::ranges::subrange(open.lower_bound(first), open.lower_bound(end));
  for (const auto& [message, delivery] : range | std::views::values) {
    std::vector<MessageEvent>& events = ledger_.messages[message].events;
    MessageEvent event = events[delivery];
    event.kind = MessageEvent::Kind::committed;
    event.at_ns = now_ns_;
    events.push_back(std::move(event));
  }
  open.erase(range.begin(), range.end());
}

void LedgerKeeper::take_store(std::int32_t broker_group, const reports::FinalStore& store,
                              std::uint64_t first_key) {
  ledger_.stores_read.push_back(store.read);
  for (const reports::StoredCopy& copy : store.copies) {
    if (!copy.intact || !copy.in_queue || copy.key <= first_key ||
        copy.key - first_key > ledger_.messages.size())
      continue;
    ledger_.messages[copy.key - first_key - 1].places.push_back(
        {store.queues.at(static_cast<std::size_t>(copy.queue)).topic,
         {broker_group, copy.queue_id},
         copy.queue_offset});
  }
}

}  // namespace drydock::scenarios
