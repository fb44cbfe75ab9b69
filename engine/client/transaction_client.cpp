#include "engine/client/transaction_client.hpp"

#include "engine/runtime/join.hpp"
#include "engine/wire/message_properties.hpp"
#include "engine/wire/pull_message.hpp"

namespace drydock {

Task<void> TransactionClient::end(HalfMessage half, TransactionEnd state) {
  const EndTransactionHeader header{.producer_group = options_.producer_group,
                                    .queue_offset = half.queue_offset,
                                    .commit_log_offset = half.physical_offset,
                                    .end = state,
                                    .from_check = half.checked,
                                    .message_id = half.id};
  CommandHead head = request_head(RequestCode::end_transaction, 0);
  head.flag = kFlagOneWay;
  SharedBytes frame = encode_command(head, header, {}, {});
  const Deadline deadline = context_.clock.now() + options_.send_timeout;
  [[maybe_unused]] Result<void> sent =
      co_await brokers_.to(half.broker).send_one_way(std::move(frame), deadline);
}

Task<void> TransactionClient::close() {
  tasks_.cancel();
  co_await tasks_.join();
}

// A broker can check back only on a connection that has sent a heartbeat (MQClientInstance).
void TransactionClient::on_connected(Endpoint broker) {
  if (!tasks_.cancelled()) tasks_.spawn(routes_.send_heartbeat(broker));
}

// The body is the half message, with the offsets that the answer must name.
void TransactionClient::on_request(Endpoint broker, const RemotingCommand& request) {
  if (tasks_.cancelled() || !request.is(RequestCode::check_transaction_state)) return;
  for_each_record(request.body.span(), [&](std::span<const std::byte>, const RecordView& record) {
    const std::string_view properties = as_text(record.properties);
    const auto key = parse_decimal<std::int64_t>(find_property(properties, property::kKeys));
    const auto check =
        parse_decimal<std::int64_t>(find_property(properties, property::kCheckTimes));
    if (!key) return;
    const TransactionEnd state =
        options_.check_transaction(static_cast<std::uint64_t>(*key), check.value_or(1));
    HalfMessage half{broker, QueueOffset(record.queue_offset),
                     PhysicalOffset(record.physical_offset),
                     std::string(find_property(properties, property::kUniqueKey)), true};
    tasks_.spawn(end(std::move(half), state));
  });
}

}  // namespace drydock
