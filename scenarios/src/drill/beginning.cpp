#include "scenarios/src/drill/beginning.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <nlohmann/json.hpp>

#include "scenarios/src/drill/digest.hpp"
#include "scenarios/src/drill/scenario_text.hpp"

namespace drydock::scenarios {
namespace {

using nlohmann::json;

json scenario_without_continuation(const Drill& drill) {
  json scenario = json::parse(drill.canonical);
  for (const char* const key : {"format", "drill", "title", "why", "seeds", "start_seed", "demands",
                                "phases", "faults", "matrix", "expectations", "allow"})
    scenario.erase(key);
  return scenario;
}

// Some commands change the phases after loading, so the scenario's text does not show them.
json early_phases(const Drill& drill) {
  const Phases& phases = drill.phases;
  const PhaseSpec& warm = phases.warm;
  // The takeover of a shared disk is forecast at the start, from the time of the fault.
  const bool forecasts = !drill.shared_disks.empty();
  return {phases.prepare.has_value(),
          phases.prepare.value_or(Duration()).count_ns(),
          warm.at_most.count_ns(),
          warm.until,
          warm.event,
          warm.occurrence,
          warm.then.count_ns(),
          warm.every_group,
          forecasts ? phases.inject.at_most.count_ns() : 0};
}

// The cluster prepares for these faults before they are armed.
json early_effects_of_faults(const Experiment& experiment, const Cell& cell) {
  const Drill& drill = drill_of(experiment, cell);
  json effects = {broker_age_for(cell).count_ns(), clock_error_of(drill, cell).count_ns(),
                  // The monitoring of the model is sampled only in a run with faults.
                  !experiment.world().traced && drill.has_own_load() && cell.faults.empty()};
  for (const FaultSpec& fault : cell.faults) {
    if (fault.kind == faults::FaultKind::load_start) effects.push_back(text_of(fault.on));
    if (fault.kind == faults::FaultKind::host_new_address) effects.push_back(fault.kind);
  }
  return effects;
}

// The phase `warm` waits for the facts of the checks that apply.
json applying_checks(const Drill& drill, const Cell& cell) {
  json applies = json::array();
  for (const reports::FactCheck& check : drill.application.checks)
    applies.push_back(std::ranges::includes(cell.id, check.cells));
  if (!applies.empty() && std::ranges::count(applies, json(true)) == 0) applies.push_back(cell.id);
  return applies;
}

}  // namespace

bool runs_real_code(const Experiment& experiment) {
  const reports::WorldRow& world = experiment.world();
  return world.traced || (world.virtual_time && experiment.drill.has_programs());
}

bool takes_shortcuts(const Experiment& experiment, const Cell& cell) {
  return experiment.world().traced && drill_of(experiment, cell).shortcuts;
}

std::uint64_t seed_of_beginning(const Experiment& experiment, const Cell& cell,
                                std::uint64_t seed) {
  if (!experiment.world().virtual_time) return seed;
  return drill_of(experiment, cell).start_seed.value_or(seed);
}

std::string beginning_of(const Experiment& experiment, const Cell& cell) {
  const Drill& drill = drill_of(experiment, cell);
  const json parts = {experiment.world().name,
                      experiment.perturb,
                      experiment.evidence,
                      experiment.written,
                      ScenarioText(experiment.effective).at("/conf"),
                      cell.settings,
                      cell.real_inputs,
                      scenario_without_continuation(drill),
                      early_phases(drill),
                      early_effects_of_faults(experiment, cell),
                      applying_checks(drill, cell)};
  std::string bytes;
  json::to_cbor(parts, bytes);  // A user's file need not be UTF-8, which `dump` requires.
  return digest(bytes);
}

Continuation continuation_of(const Experiment& experiment, const Cell& cell, std::uint64_t seed) {
  const Drill& drill = drill_of(experiment, cell);
  return {.seed = seed,
          .id = cell.id,
          .faults = cell.faults,
          .expectations = cell.expectations,
          .source = drill.source,
          .phases = drill.phases,
          .demands = drill.demands,
          .fault_sets = drill.fault_sets};
}

void apply(Continuation next, Drill& drill, Cell& cell) {
  cell.id = std::move(next.id);
  cell.faults = std::move(next.faults);
  cell.expectations = std::move(next.expectations);
  drill.source = std::move(next.source);
  drill.phases = next.phases;
  drill.demands = next.demands;
  drill.fault_sets = std::move(next.fault_sets);
}

Duration broker_age_for(const Cell& cell) {
  const bool needs_age = std::ranges::any_of(cell.faults, [](const FaultSpec& fault) {
    const auto* const at = std::get_if<faults::AtCrashPoint>(&fault.when);
    return fault.kind == faults::FaultKind::disk_fill ||
           (at != nullptr && at->point == CrashPoint::config_after_write);
  });
  return needs_age ? Duration::s(60) : Duration();
}

Duration clock_error_of(const Drill& drill, const Cell& cell) {
  Duration error;
  for (const FaultSpec& fault : cell.faults) {
    error += Duration::ns(std::abs(fault.parameters.step.count_ns())) +
             drill.phases.at_most() / 1'000'000 * std::abs(fault.parameters.drift_ppm);
  }
  return error;
}

}  // namespace drydock::scenarios
