#include "engine/replication/autoswitch/controller_client.hpp"

#include <algorithm>

#include "engine/runtime/poll_grid.hpp"
#include "engine/wire/endpoint_text.hpp"

namespace drydock {
namespace {

constexpr Duration kControllerTimeout = Duration::s(3);
constexpr Duration kFirstLeaderRefresh = Duration::s(3);
// A leader may be missing from controllerAddr, so its address can add a connection.
constexpr std::size_t kControllerConnectionsMax = 64;

}  // namespace

RequestConnection& ControllerClient::connection_to(Endpoint controller) {
  std::unique_ptr<RequestConnection>& connection = connections_[controller];
  if (connection == nullptr) {
    connection =
        std::make_unique<RequestConnection>(context_, controller, RequestConnectionOptions());
  }
  return *connection;
}

Task<bool> ControllerClient::find_leader() {
  std::vector<Endpoint> controllers = configuration_.controllers;
  // RocketMQ asks only the controllers that its background scan has reached.
  std::ranges::stable_partition(controllers,
                                [this](Endpoint each) { return connection_to(each).connected(); });
  const ControllerRequest request{.code = RequestCode::controller_get_metadata_info};
  for (const Endpoint controller : controllers) {
    const std::optional<ControllerResponse> response = co_await ask(controller, request);
    if (!response || connections_.size() > kControllerConnectionsMax) continue;
    const std::optional<Endpoint> leader = parse_endpoint(response->quorum.leader_address);
    if (!leader) continue;
    leader_ = leader;
    co_return true;
  }
  co_return false;
}

Task<void> ControllerClient::follow_leader() {
  const PollGrid grid(context_.clock, context_.random, "controller-leader", kFirstLeaderRefresh,
                      configuration_.leader_refresh_period);
  for (;;) {
    Result<void> slept = co_await sleep_until(grid.next_after(context_.clock.now()));
    if (!slept) co_return;
    [[maybe_unused]] const bool found = co_await find_leader();
  }
}

Task<std::optional<ControllerResponse>> ControllerClient::ask(ControllerRequest request) {
  if (!leader_) co_return std::nullopt;
  co_return co_await ask(*leader_, std::move(request));
}

Task<std::optional<ControllerResponse>> ControllerClient::ask(Endpoint controller,
                                                              ControllerRequest request) {
  RequestConnection& connection = connection_to(controller);
  request.invoke_time_ms = context_.clock.wall_now().count_ms();
  const Deadline deadline = context_.clock.now() + kControllerTimeout;
  Result<RemotingCommand> answer =
      co_await connection.ask(encode_controller_request(request), deadline);
  // Like RocketMQ's client, this one closes a connection after a time-out.
  if (!answer && answer.error().code() == ErrorCode::timed_out) connection.disconnect();
  if (!answer) co_return std::nullopt;
  std::optional<ControllerResponse> response = decode_controller_response(request.code, *answer);
  if (!response) context_.observer.event(EventName::peer_refused, controller.address);
  co_return response;
}

Task<void> ControllerClient::send_heartbeats(Endpoint controller,
                                             std::function<ControllerRequest()> heartbeat) {
  const Duration period = configuration_.heartbeat_interval;
  const PollGrid grid(context_.clock, context_.random, "controller-heartbeat", period, period);
  RequestConnection& connection = connection_to(controller);
  for (;;) {
    const Deadline deadline = context_.clock.now() + kControllerTimeout;
    [[maybe_unused]] Result<void> sent =
        co_await connection.send_one_way(encode_controller_request(heartbeat()), deadline);
    Result<void> slept = co_await sleep_until(grid.next_after(context_.clock.now()));
    if (!slept) co_return;
  }
}

Task<void> ControllerClient::close() {
  for (const auto& entry : connections_) co_await entry.second->close();
}

}  // namespace drydock
