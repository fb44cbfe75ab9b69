// The simulated counterpart of the watchdog in tools/node/keeper.cpp.
#pragma once

#include <algorithm>

#include "scenarios/src/cluster/nodes.hpp"

namespace drydock::scenarios {

// The assumed time from the expiry to the kill. A broker that resumes together with its watchdog
// runs for that long.
inline constexpr Duration kWatchdogReaction = Duration::ms(10);

// Runs on the broker's host. The prober never sets an expiry that is nearer than `poll`.
inline Task<void> run_watchdog(Context& context, const Deadline& expiry, Duration poll,
                               ProcessHandle& broker) {
  while (context.clock.now() < expiry) {
    const Deadline next = std::min(expiry, context.clock.now() + poll);
    Result<void> slept = co_await sleep_until(next);
    if (!slept || broker.ending()) co_return;
  }
  Result<void> reacted = co_await sleep_for(context.clock, kWatchdogReaction);
  if (!reacted || broker.ending()) co_return;
  context.observer.log(LogLevel::warning, "the lease was not renewed in time; killing the broker");
  broker.kill();
}

}  // namespace drydock::scenarios
