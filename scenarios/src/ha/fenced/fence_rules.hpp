// The settings of a prober, which a scenario and the file of a real node state in the same way.
#pragma once

#include <nlohmann/json.hpp>

#include "engine/fencing/machine.hpp"
#include "scenarios/src/drill/drill.hpp"
#include "scenarios/src/drill/units.hpp"

namespace drydock::scenarios {

// A prober knows its disk's target, but not the variations.
inline FenceRules fence_rules_of(const FencingSpec& spec, FenceKey self, std::string_view target) {
  return {.self = self,
          .interval = spec.interval,
          .misses = spec.misses,
          .recovery_misses = spec.recovery_misses,
          .step_timeout = spec.step_timeout,
          .failback = spec.failback,
          .claims_wait = target != "spec",
          .quiesce = spec.quiesce,
          .health = spec.health,
          .watchdog = spec.watchdog};
}

// Takes a FencingSpec or FenceRules, and returns the section that read_fencing_times reads. It
// omits health checks and a watchdog that are off, so that a version without them accepts it.
template <class Settings>
nlohmann::ordered_json fencing_times_json(const Settings& fencing) {
  const auto text = [](std::optional<Duration> time) { return time ? text_of(*time) : "never"; };
  nlohmann::ordered_json json = {
      {"interval", text(fencing.interval)},         {"misses", fencing.misses},
      {"recovery_misses", fencing.recovery_misses}, {"step_timeout", text(fencing.step_timeout)},
      {"failback", text(fencing.failback)},         {"quiesce", text(fencing.quiesce)}};
  if (fencing.health) json["health"] = text(fencing.health);
  if (fencing.watchdog) json["watchdog"] = true;
  return json;
}

}  // namespace drydock::scenarios
