#include "scenarios/src/rocketmq/registrations.hpp"

#include "engine/wire/register_broker.hpp"

namespace drydock::scenarios {
namespace {

std::optional<AnnouncedRole> role_in(const RemotingCommand& request) {
  RegisterBrokerHeader header;
  if (!decode_register_broker_header(request.ext_fields.span(), header).ok()) return std::nullopt;
  const std::optional<RegisterBrokerBody> body = decode_register_broker_body(
      request.body.span(), header.compressed ? BodyForm::compressed : BodyForm::json);
  return AnnouncedRole{header.broker.broker_id, body ? body->data_version.state_version : 0};
}

}  // namespace

Registrations::Progress Registrations::take(const Traffic& traffic) {
  Progress progress;
  if (traffic.bytes.empty()) connections_.erase(traffic.connection);
  Connection& connection = connections_[traffic.connection];
  FrameDecoder& decoder = traffic.sent ? connection.requests : connection.responses;
  if (decoder.fault() != FrameFault::none) return progress;
  decoder.feed(ByteChain(traffic.bytes));
  for (RemotingCommand command; decoder.next(command) == FrameDecoder::Step::command;) {
    if (!traffic.sent) {
      if (command.is_response() && connection.unanswered.erase(command.head.opaque) > 0 &&
          command.is(ResponseCode::success))
        ++progress.completed;
    } else if (!command.is_response() && command.is(RequestCode::register_broker)) {
      progress.announced = role_in(command);
      if (command.is_one_way()) {
        ++progress.completed;
      } else {
        connection.unanswered.insert(command.head.opaque);
      }
    }
  }
  return progress;
}

}  // namespace drydock::scenarios
