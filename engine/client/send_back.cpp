#include "engine/client/send_back.hpp"

#include <algorithm>
#include <array>

#include "engine/client/send_outcome.hpp"
#include "engine/wire/send_back.hpp"

namespace drydock {
namespace {

constexpr Duration kSendBackTimeout = Duration::s(5);
// The defaults of the consumer's internal producer.
constexpr Duration kRetrySendTimeout = Duration::s(3);
constexpr std::size_t kRetrySendAttempts = 3;
constexpr std::int32_t kFirstRetryLevel = 3;

SharedBytes send_back_frame(const SendBackClient& client, const ReceivedMessage& message,
                            Reconsumption count) {
  const SendBackHeader header{.offset = message.physical_offset,
                              .group = client.group,
                              .origin_message_id = message.property(property::kUniqueKey),
                              .origin_topic = client.topic,
                              .max_reconsume_times = count.times_max};
  return encode_command(request_head(RequestCode::consumer_send_msg_back, 0), header, {}, {});
}

SharedBytes retry_send_frame(const SendBackClient& client, const ReceivedMessage& message,
                             Reconsumption count) {
  const DecimalText level(kFirstRetryLevel + count.times);
  const std::array removed = {property::kTransactionPrepared};
  const std::array added = {Property{property::kRetryTopic, client.topic},
                            Property{property::kDelay, level.view()}};
  const SharedBytes properties =
      edit_properties(as_text(message.properties.span()), removed, added);
  const SendMessageHeader header{.producer_group = "CLIENT_INNER_PRODUCER",
                                 .topic = client.retry_topic,
                                 .born_timestamp_ms = client.clock.wall_now().count_ms(),
                                 .properties = as_text(properties.span()),
                                 .reconsume_times = count.times + 1,
                                 .max_reconsume_times = count.times_max};
  return encode_command(request_head(RequestCode::send_message_v2, 0), header, {},
                        message.body.span());
}

// Returns the masters that have the retry topic, with the one that has just failed last.
std::vector<Endpoint> retry_masters(const SendBackClient& client, std::optional<Endpoint> failed) {
  std::vector<Endpoint> masters;
  for (const MessageQueue& queue : client.source.known_queues(client.retry_topic)) {
    const std::optional<Endpoint> master = client.source.master_of(queue);
    if (master && master != failed && queue.queue_id == 0) masters.push_back(*master);
  }
  if (failed) masters.push_back(*failed);
  return masters;
}

}  // namespace

Task<bool> SendBackClient::send_back(const ReceivedMessage& message, Reconsumption count) const {
  const std::optional<Endpoint> master = source.master_of(message.queue);
  if (master) {
    Result<RemotingCommand> answer = co_await brokers.to(*master).ask(
        send_back_frame(*this, message, count), clock.now() + kSendBackTimeout);
    if (answer && answer->is(ResponseCode::success)) co_return true;
  }
  const std::vector<Endpoint> masters = retry_masters(*this, master);
  const Deadline deadline = clock.now() + kRetrySendTimeout;
  for (std::size_t i = 0; i < kRetrySendAttempts && !masters.empty() && clock.now() < deadline;
       ++i) {
    Result<RemotingCommand> answer = co_await brokers.to(masters[i % masters.size()])
                                         .ask(retry_send_frame(*this, message, count), deadline);
    if (!answer) continue;
    AttemptResult result;
    read_response(*answer, result);
    if (result.receipt) co_return true;
  }
  co_return false;
}

}  // namespace drydock
