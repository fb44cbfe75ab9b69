#include "scenarios/src/explore/trial.hpp"

#include <nlohmann/json.hpp>
#include <ranges>

namespace drydock::scenarios {

ScenarioText Trial::drill() const {
  ScenarioText whole = scenario;
  whole.set("/seeds", std::to_string(seed));
  whole.set_json("/faults/plan", text_of(plan));
  return whole;
}

Trial trial_of(const Experiment& experiment, const Cell& cell, std::uint64_t seed) {
  const Drill& drill = drill_of(experiment, cell);
  ScenarioText scenario(drill.canonical);
  scenario.erase("/matrix");
  scenario.erase("/faults");
  const std::string conf = ScenarioText(experiment.effective).at("/conf");
  if (!drill.brokers.empty()) scenario.set_json("/conf", conf.empty() ? "{}" : conf);
  for (const BrokerSpec& broker : drill.brokers) {
    for (const auto& [key, value] : cell.settings) {
      scenario.set("/conf/" + broker.name + "/" + key, value);
    }
  }
  for (std::size_t i = drill.expectations.size(); i-- > 0;) {
    const std::int32_t item = drill.expectations[i].item;
    // An item with "allow" stands for several of them.
    if (item < 0 || (i > 0 && drill.expectations[i - 1].item == item)) continue;
    const std::string place = "/expectations/" + std::to_string(item);
    scenario.erase(place + "/cells");
    scenario.erase(place + "/seeds_at_least");
    if (!applies_in(drill, drill.expectations[i], cell)) scenario.erase(place);
  }
  for (const std::string& check : scenario.inside("/checks") | std::views::reverse) {
    const bool applies =
        std::ranges::all_of(scenario.inside(check + "/cells"), [&](const std::string& axis) {
          return cell.id.at(nlohmann::json::json_pointer(axis).back()) == scenario.at(axis);
        });
    scenario.erase(applies ? check + "/cells" : check);
  }
  return {std::move(scenario), draw_plan(cell, seed), seed, experiment.perturb};
}

}  // namespace drydock::scenarios
