// The prober: takes the steps that its machine names, and tells it how they ended.
#pragma once

#include <functional>

#include "engine/fencing/agent_protocol.hpp"
#include "engine/fencing/machine.hpp"
#include "engine/fencing/probe_area.hpp"

namespace drydock {

// Between two questions to a broker that recovers, and before a step that failed is tried again.
// Assumed: short beside any probe interval.
inline constexpr Duration kProberPause = Duration::ms(50);

struct ProberConfiguration {
  FenceRules rules;
  ProbePlace place;
  std::uint16_t broker_port = 0;  // Both on its own host.
  std::uint16_t agent_port = 0;
  std::uint8_t volume = 0;  // As the agent's whitelist has them.
  AgentSecret secret = {};
  std::vector<Endpoint> name_servers = {};  // The health checks ask these.
  // If true, the broker must report a healthy store. RocketMQ has no request for that, so otherwise
  // any answer to GET_BROKER_RUNTIME_INFO counts.
  bool asks_store = true;
  // If set, this replaces the request to the broker. Errors: timed_out, io_error.
  std::function<Task<Result<void>>(Deadline)> readiness;
  // Passes a new expiry to the watchdog, or kNever if that is off. Returns false if it cannot.
  std::function<bool(Deadline)> set_watchdog = [](Deadline) { return false; };
  // If set, this runs when the prober is terminated. A Master keeps its lease meanwhile.
  std::function<Task<void>()> tear_down;
};

// Runs until `context.terminate` is set, and then calls `tear_down`. The next prober removes
// what is left. `probe_device` is all that it has of any device. Emits `fence_step` after each
// step, and then the event of the state that it enters, if it does.
Task<void> run_prober(Context& context, ProberConfiguration configuration,
                      std::unique_ptr<BlockDevice> probe_device);

}  // namespace drydock
