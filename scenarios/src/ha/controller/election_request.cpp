#include "scenarios/src/ha/controller/election_request.hpp"

#include "engine/replication/autoswitch/controller_client.hpp"

namespace drydock::scenarios {

Task<void> request_election(Context& context, BrokerConfiguration broker, std::int64_t broker_id,
                            std::function<void()> refused) {
  ControllerClient controllers(context, broker.ha.controlled);
  const ControllerRequest request{.code = RequestCode::controller_elect_master,
                                  .cluster_name = broker.broker_cluster_name,
                                  .broker_name = broker.broker_name,
                                  .broker_id = broker_id,
                                  .designated = true};
  [[maybe_unused]] const bool found = co_await controllers.find_leader();
  const std::optional<ControllerResponse> response = co_await controllers.ask(request);
  if (!response || response->code != ResponseCode::success) refused();
  co_await controllers.close();
}

}  // namespace drydock::scenarios
