#include "scenarios/src/drill/scenario_text.hpp"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

namespace drydock::scenarios {
namespace {

using SortedJson = nlohmann::json;
using Pointer = SortedJson::json_pointer;

constexpr std::size_t kLineWidth = 120;

// Keys of the scenario, of its phases, and of a fault.
constexpr auto kKeyOrder = std::to_array<std::string_view>(
    {"format",   "drill",     "title",    "why",    "seeds",     "start_seed",
     "demands",  "shortcuts", "topology", "conf",   "behaviour", "load",
     "programs", "phases",    "faults",   "checks", "allow",     "expectations",
     "prepare",  "warm",      "inject",   "hold",   "heal",      "settle",
     "repair",   "judge",     "do",       "on",     "when",      "for"});

std::string dumped(const SortedJson& json) {
  return json.dump(-1, ' ', false, SortedJson::error_handler_t::replace);
}

// Objects of names keep their order, which is that of the topology.
std::vector<std::string> keys_in_order(const SortedJson& object) {
  std::vector<std::string> keys;
  for (const auto& member : object.items()) keys.push_back(member.key());
  if (std::ranges::all_of(object, [](const SortedJson& value) { return value.is_object(); }))
    return keys;
  std::ranges::stable_sort(keys, {}, [](const std::string& key) {
    return std::ranges::find(kKeyOrder, key) - kKeyOrder.begin();
  });
  return keys;
}

std::string laid_out(const SortedJson& json, const std::string& indent) {
  if (!json.is_structured() || json.empty()) return dumped(json);
  const std::string inner = indent + "  ";
  std::vector<std::string> parts;
  if (json.is_array()) {
    for (const SortedJson& item : json) parts.push_back(laid_out(item, inner));
  } else {
    for (const std::string& key : keys_in_order(json)) {
      parts.push_back(dumped(key) + ": " + laid_out(json[key], inner));
    }
  }
  const auto joined = [&parts](const std::string& between) {
    std::string text;
    for (const std::string& part : parts) text += (text.empty() ? "" : between) + part;
    return text;
  };
  std::string text = joined(", ");
  const bool fits = json.contains("do") || indent.size() + text.size() <= kLineWidth;
  if (!fits) text = "\n" + inner + joined(",\n" + inner) + "\n" + indent;
  return json.is_array() ? "[" + text + "]" : "{" + text + "}";
}

}  // namespace

ScenarioText::ScenarioText(const std::string& json)
    : json_(std::make_shared<SortedJson>(SortedJson::parse(json))) {}

SortedJson& ScenarioText::own() {
  if (json_.use_count() > 1) json_ = std::make_shared<SortedJson>(*json_);
  return *json_;
}

std::string ScenarioText::at(const std::string& place) const {
  if (!json_->contains(Pointer(place))) return "";
  const SortedJson& value = json_->at(Pointer(place));
  return value.is_string() ? value.get<std::string>() : dumped(value);
}

std::vector<std::string> ScenarioText::inside(const std::string& place) const {
  const Pointer pointer(place);
  std::vector<std::string> places;
  if (!json_->contains(pointer) || !json_->at(pointer).is_structured()) return places;
  for (const auto& member : json_->at(pointer).items()) {
    places.push_back((pointer / member.key()).to_string());
  }
  return places;
}

void ScenarioText::set(const std::string& place, const std::string& text) {
  own()[Pointer(place)] = text;
}

void ScenarioText::set_json(const std::string& place, const std::string& json) {
  own()[Pointer(place)] = SortedJson::parse(json);
}

void ScenarioText::erase(const std::string& place) {
  const Pointer pointer(place);
  if (!json_->contains(pointer)) return;
  SortedJson& parent = own()[pointer.parent_pointer()];
  if (parent.is_array()) {
    parent.erase(std::stoul(pointer.back()));
  } else {
    parent.erase(pointer.back());
  }
}

std::string ScenarioText::readable() const { return laid_out(*json_, "") + "\n"; }

}  // namespace drydock::scenarios
