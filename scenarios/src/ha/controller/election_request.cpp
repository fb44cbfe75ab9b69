#include "scenarios/src/ha/controller/election_request.hpp"

#include "engine/controller/protocol.hpp"
#include "engine/wire/request_connection.hpp"

namespace drydock::scenarios {

Task<void> request_election(Context& context, BrokerConfiguration broker, std::int64_t broker_id,
                            std::function<void()> refused) {
  constexpr Duration kAnswerTime = Duration::s(3);
  ControllerRequest request{.code = RequestCode::controller_elect_master,
                            .cluster_name = broker.broker_cluster_name,
                            .broker_name = broker.broker_name,
                            .broker_id = broker_id,
                            .designated = true};
  // Only the leader accepts the request.
  for (const Endpoint controller : broker.ha.controlled.controllers) {
    RequestConnection connection(context, controller, RequestConnectionOptions());
    request.invoke_time_ms = context.clock.wall_now().count_ms();
    SharedBytes frame = encode_controller_request(request);
    const Result<RemotingCommand> answer =
        co_await connection.ask(std::move(frame), context.clock.now() + kAnswerTime);
    co_await connection.close();
    if (answer && answer->is(ResponseCode::success)) co_return;
  }
  refused();
}

}  // namespace drydock::scenarios
