#include "scenarios/src/loader/program_triggers.hpp"

#include "scenarios/src/drill/did_you_mean.hpp"

namespace drydock::scenarios {

faults::ProgramPoint read_program_point(const JsonAt& when, const Drill& drill) {
  if (when.has("message")) {
    const JsonAt json = when.at("message");
    if (!drill.has_programs() || drill.brokers.empty())
      json.refuse("needs programs and a broker", {"/programs", kBrokerNames});
    const Names points(faults::kMessagePoints.begin(), faults::kMessagePoints.end());
    if (std::ranges::count(points, json.text()) == 0)
      json.refuse(no_such("point", json.text(), points));
    return {faults::ProgramPoint::Kind::message, json.text()};
  }
  const JsonAt json = when.at("fact");
  const std::string name = read_fact_name(json, drill);
  if (drill.application.sources_of(name).front()->role == CommandRole::verifier ||
      name.size() > faults::ProgramPoint::kNameLengthMax)
    json.refuse("a verifier runs after the faults; choose another fact", {"/programs"});
  return {faults::ProgramPoint::Kind::fact, name};
}

faults::AtCrashPoint read_effect_point(const JsonAt& when) {
  constexpr std::int64_t kEffectsMax = 1'000'000;
  when.allow_only({"effect"});
  return {.occurrence = static_cast<std::uint64_t>(when.at("effect").count(1, kEffectsMax)),
          .own_name = faults::ProgramPoint{faults::ProgramPoint::Kind::effect}.stored()};
}

void check_target_of_effect(const JsonAt& json, const FaultSpec& fault, const Drill& drill) {
  if (!json.json().contains("/when/effect"_json_pointer)) return;
  const CommandSpec* const program = drill.application.program(fault.on.value);
  if (program == nullptr ||
      (program->role != CommandRole::server && program->role != CommandRole::client))
    json.at("on").report("with an effect in 'when', this must be a server or a client",
                         {"/programs"});
}

}  // namespace drydock::scenarios
