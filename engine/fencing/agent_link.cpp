#include "engine/fencing/agent_link.hpp"

namespace drydock {

Task<Result<FenceView>> AgentLink::ask(AgentRequest request, Deadline deadline) {
  const SharedBytes question = encode_agent_request(request);
  Result<SharedBytes> bytes = co_await exchange(question, deadline);
  std::optional<AgentAnswer> answer;
  if (bytes) answer = decode_agent_answer(bytes->span());
  if (answer && answer->done) co_return answer->view;
  stream_.reset();
  if (answer) co_return ErrorCode::permission_denied;
  if (!bytes && bytes.error() == ErrorCode::timed_out) co_return ErrorCode::timed_out;
  co_return ErrorCode::connection_reset;
}

Task<Result<SharedBytes>> AgentLink::exchange(SharedBytes request, Deadline deadline) {
  if (stream_ == nullptr) {
    const Endpoint agent{network_.address(), port_};
    ConnectOptions options;
    options.deadline = deadline;
    Result<std::unique_ptr<Stream>> made = co_await network_.connect(agent, options);
    if (!made) co_return made.error();
    stream_ = std::move(*made);
  }
  Result<void> sent = co_await stream_->write(request, deadline);
  if (!sent) co_return sent.error();
  co_return co_await receive_exactly(*stream_, kAgentAnswerBytes, deadline);
}

}  // namespace drydock
