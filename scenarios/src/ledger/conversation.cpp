#include "scenarios/src/ledger/conversation.hpp"

#include <charconv>

#include "engine/broker/tables/system_topics.hpp"

namespace drydock::scenarios {

std::vector<RemotingCommand> decode_more(FrameDecoder& decoder, const SharedBytes& bytes) {
  std::vector<RemotingCommand> commands;
  if (decoder.fault() != FrameFault::none) return commands;
  decoder.feed(ByteChain(bytes));
  for (RemotingCommand command; decoder.next(command) == FrameDecoder::Step::command;)
    commands.push_back(std::exchange(command, {}));
  return commands;
}

bool is_pull_request(const RemotingCommand& request) {
  return request.is(RequestCode::pull_message) || request.is(RequestCode::lite_pull_message);
}

bool is_send_request(const RemotingCommand& request) {
  return request.is(RequestCode::send_message) || request.is(RequestCode::send_message_v2) ||
         request.is(RequestCode::send_batch_message);
}

bool confirms_storing(const RemotingCommand& answer) {
  return answer.is(ResponseCode::success) || answer.is(ResponseCode::flush_disk_timeout) ||
         answer.is(ResponseCode::slave_not_available) ||
         answer.is(ResponseCode::flush_slave_timeout);
}

std::string header_field(const RemotingCommand& command, std::string_view name) {
  ExtFieldReader reader(command.ext_fields.span());
  for (std::string_view key, value; reader.next(key, value);) {
    if (key == name) return std::string(value);
  }
  return "";
}

std::int64_t number_or_zero(std::string_view text) {
  std::int64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

std::int64_t header_number(const RemotingCommand& command, std::string_view name) {
  return number_or_zero(header_field(command, name));
}

bool is_internal_topic(std::string_view topic) {
  return is_system_topic(topic) || topic.starts_with("%RETRY%") || topic.starts_with("%DLQ%") ||
         topic.starts_with("RMQ_SYS_") || topic == "TRANS_CHECK_MAX_TIME_TOPIC";
}

}  // namespace drydock::scenarios
