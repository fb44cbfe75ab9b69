#include "scenarios/src/rocketmq/consumed_queues.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "engine/types/present.hpp"
#include "engine/wire/pull_message.hpp"
#include "engine/wire/request_connection.hpp"
#include "scenarios/src/ledger/conversation.hpp"

namespace drydock::scenarios {
namespace {

constexpr Duration kPullPatience = Duration::s(30);
constexpr Duration kDamagedQueuePatience = Duration::s(2);
constexpr std::int32_t kPullBatch = 32;

// Returns why the queue could not be read, or an empty string.
Task<std::string> pull_queue(Context& context, RequestConnection& connection, std::int32_t index,
                             reports::FinalStore& store, ConsumedOffsets& consumed) {
  reports::StoredQueue& queue = store.queues.at(index);
  // This group exists even if the broker creates no groups.
  PullMessageHeader pull{.consumer_group = "TOOLS_CONSUMER",
                         .topic = queue.topic,
                         .queue_id = queue.queue_id,
                         .message_count_max = kPullBatch,
                         .sys_flag = pull_flag::kSubscription,
                         .subscription = "*",
                         .expression_type = "TAG"};
  std::set<std::int64_t> offsets;
  const bool damaged =
      std::ranges::count(store.damaged_entries, index, &reports::DamagedEntries::queue) > 0;
  const Duration patience = damaged ? kDamagedQueuePatience : kPullPatience;
  for (std::int64_t end = INT64_MAX; pull.queue_offset < end;) {
    SharedBytes request = encode_command(request_head(RequestCode::pull_message, 0), pull, {}, {});
    const Result<RemotingCommand> answer =
        co_await connection.ask(std::move(request), context.clock.now() + patience);
    // RocketMQ 5 never answers a pull that meets an entry of zeros, so no consumer gets any
    // further.
    if (damaged && !answer && answer.error() == ErrorCode::timed_out) {
      store.note = fmt::format("the broker does not answer a pull of {} at {}", text_of(queue),
                               pull.queue_offset);
      break;
    }
    if (!answer) co_return std::string(name_of(answer.error().code()));
    if (answer->head.code == std::to_underlying(ResponseCode::topic_not_exist)) {
      note_lost_topic(index, store, consumed);
      co_return store.note;
    }
    const std::optional<PullMessageResponse> place =
        decode_pull_message_response(answer->ext_fields.span());
    if (!place)
      co_return fmt::format("the broker answered with code {}: {}", answer->head.code,
                            as_text(answer->remark.span()));
    queue.min_offset = place->min.value();
    queue.max_offset = end = std::min(end, place->max.value());
    const auto take = [&offsets](auto /*bytes*/, const RecordView& record, auto... /*fault*/) {
      offsets.insert(record.physical_offset);
    };
    const bool whole = for_each_record(answer->body.span(), take, take);
    // A damaged record can hide the rest of its batch, although a consumer could still get those.
    if (std::exchange(pull.message_count_max, whole ? kPullBatch : 1) == 1 || whole)
      pull.queue_offset = std::max(pull.queue_offset + 1, place->next.value());
  }
  consumed[index] = std::move(offsets);
  co_return "";
}

}  // namespace

bool is_of_load(const Drill& drill, const reports::StoredQueue& queue) {
  return queue.topic == "SCHEDULE_TOPIC_XXXX" ||
         (drill.has_programs() && !is_internal_topic(queue.topic)) ||
         std::ranges::count(drill.producers, queue.topic, &ProducerSpec::topic) > 0;
}

void note_lost_topic(std::int32_t index, reports::FinalStore& store, ConsumedOffsets& consumed) {
  const reports::StoredQueue& queue = store.queues.at(index);
  store.note = "the broker has lost the topic " + queue.topic;
  if (queue.max_offset > 0) consumed[index];
}

bool apply_consumed(const ConsumedOffsets& consumed, const Drill& drill, const std::string& failure,
                    reports::FinalStore& store) {
  for (std::size_t i = 0; i < store.copies.size(); ++i) {
    store.copies.update(i, [&consumed](reports::StoredCopy& copy) {
      const auto queue = consumed.find(copy.queue);
      if (queue == consumed.end() || !queue->second) return;
      const std::set<std::int64_t>& offsets = present(queue->second);
      // In DLedger mode, a record begins after the header of its entry.
      const auto next = offsets.lower_bound(copy.physical_offset);
      copy.in_queue = next != offsets.end() && *next < copy.physical_offset + copy.record_bytes;
    });
  }
  for (std::size_t i = 0; i < store.queues.size(); ++i) {
    const reports::StoredQueue& queue = store.queues[i];
    if (!is_of_load(drill, queue) || consumed.contains(static_cast<std::int32_t>(i))) continue;
    store.note = fmt::format("the final consumer could not read {}: {}", text_of(queue), failure);
    return false;
  }
  return true;
}

Task<bool> read_with_pulls(Context& context, const Drill& drill, Endpoint broker,
                           reports::FinalStore& store) {
  RequestConnection connection(context, broker, RequestConnectionOptions());
  ConsumedOffsets consumed;
  std::string failure;
  for (std::int32_t index = 0; index < std::ssize(store.queues); ++index) {
    if (!is_of_load(drill, store.queues[index])) continue;
    const std::string why = co_await pull_queue(context, connection, index, store, consumed);
    if (failure.empty()) failure = why;
  }
  co_await connection.close();
  co_return apply_consumed(consumed, drill, failure, store);
}

}  // namespace drydock::scenarios
