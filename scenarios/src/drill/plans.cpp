// From the faults of a cell to the plan of one seed, and plans as text.
#include <nlohmann/json.hpp>

#include "engine/types/random_stream.hpp"
#include "faults/plan/catalogue.hpp"
#include "faults/plan/file_points.hpp"
#include "faults/plan/program_points.hpp"
#include "scenarios/src/drill/cells.hpp"
#include "scenarios/src/drill/fault_members.hpp"
#include "scenarios/src/drill/units.hpp"

namespace drydock::scenarios {
namespace {

RandomStream odds_stream(std::size_t place, std::uint64_t seed) {
  return {seed, "plan/" + std::to_string(place) + "/one-in"};
}

faults::Trigger draw_trigger(const FaultSpec& spec, std::size_t place, std::uint64_t seed) {
  if (const auto* between = std::get_if<BetweenTimes>(&spec.when)) {
    RandomStream stream(seed, "plan/" + std::to_string(place) + "/at");
    return faults::AtTime{
        Duration::ns(stream.between(between->low.count_ns(), between->high.count_ns()))};
  }
  if (const auto* event = std::get_if<faults::AtEvent>(&spec.when)) {
    if (event->one_in == 0) return *event;
    RandomStream stream = odds_stream(place, seed);
    return faults::AtEvent{event->name, faults::draw_occurrence(stream, event->one_in)};
  }
  if (const auto* level = std::get_if<faults::AtLevel>(&spec.when)) return *level;
  if (const auto* after = std::get_if<faults::AfterFault>(&spec.when)) {
    faults::AfterFault drawn = *after;
    if (!spec.delays.empty())
      drawn.delay = draw_time(spec.delays, seed, "delay/" + std::to_string(place));
    return drawn;
  }
  faults::AtCrashPoint point = std::get<faults::AtCrashPoint>(spec.when);
  if (point.one_in > 0) point.seed = odds_stream(place, seed).next();
  return point;
}

std::string size_text(std::int64_t bytes) { return std::to_string(bytes) + " B"; }

nlohmann::json json_of(const faults::Trigger& trigger) {
  if (const auto* at = std::get_if<faults::AtTime>(&trigger)) {
    return {{"at", text_of(at->since_armed)}};
  }
  if (const auto* event = std::get_if<faults::AtEvent>(&trigger)) {
    return {{"event", drydock::name_of(event->name)}, {"occurrence", event->occurrence}};
  }
  if (const auto* level = std::get_if<faults::AtLevel>(&trigger)) {
    nlohmann::json json = {{"gauge", faults::name_of(level->gauge)}, {"at_least", level->at_least}};
    if (faults::counts_bytes(level->gauge)) json["at_least"] = size_text(level->at_least);
    return json;
  }
  if (const auto* after = std::get_if<faults::AfterFault>(&trigger)) {
    const char* const key = after->edge == faults::AfterFault::Edge::end ? "after_end_of" : "after";
    return {{key, after->index}, {"delay", text_of(after->delay)}};
  }
  const auto& point = std::get<faults::AtCrashPoint>(trigger);
  const std::optional<faults::ProgramPoint> aimed = program_point_of(trigger);
  const char* const key = aimed ? aimed->key() : "crash_point";
  const std::string name = aimed ? aimed->name : point_name(point);
  if (aimed && aimed->kind == faults::ProgramPoint::Kind::effect) return {{key, point.occurrence}};
  nlohmann::json json = {{key, name}};
  json[point.one_in > 0 ? "one_in" : "occurrence"] =
      point.one_in > 0 ? point.one_in : point.occurrence;
  if (point.incarnation > 0) json["incarnation"] = point.incarnation;
  return json;
}

void print_separation(const faults::Fault& fault, nlohmann::json& json) {
  const auto& [from, direction, traffic] = fault.separation;
  if (takes(fault.kind, "from")) json["from"] = from ? faults::text_of(*from) : kAllOthers;
  if (takes(fault.kind, "direction")) json["direction"] = name_of(direction);
  if (takes(fault.kind, "traffic") && traffic != faults::Traffic::all)
    json["traffic"] = name_of(traffic);
}

}  // namespace

faults::Plan draw_plan(const Cell& cell, std::uint64_t seed) {
  faults::Plan plan;
  for (std::size_t i = 0; i < cell.faults.size(); ++i) {
    const FaultSpec& spec = cell.faults[i];
    plan.faults.push_back(faults::Fault{spec.kind, spec.on, draw_trigger(spec, i, seed), spec.lasts,
                                        spec.separation, spec.trouble, spec.file, spec.parameters});
  }
  return plan;
}

std::string text_of(const faults::Plan& plan) {
  nlohmann::json list = nlohmann::json::array();
  for (const faults::Fault& fault : plan.faults) {
    nlohmann::json json = {{"do", faults::name_of(fault.kind)},
                           {"on", faults::text_of(fault.on)},
                           {"when", json_of(fault.when)}};
    if (fault.lasts) json["for"] = text_of(*fault.lasts);
    print_separation(fault, json);
    print_fault_members(fault, json);
    list.push_back(json);
  }
  return list.dump();
}

}  // namespace drydock::scenarios
