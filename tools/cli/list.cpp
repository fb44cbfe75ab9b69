#include <cstdio>
#include <string>

#include "engine/types/behaviour.hpp"
#include "engine/types/seeded_bugs.hpp"
#include "engine/types/wait_place.hpp"
#include "faults/plan/fault.hpp"
#include "reports/expect/metrics.hpp"
#include "tools/cli/commands.hpp"

namespace drydock::cli {
namespace {

void line(std::string_view name) {
  std::printf("  %.*s\n", static_cast<int>(name.size()), name.data());
}

// All names of a dense enumeration that ends with `count_`.
template <class Enum, class NameOf>
void section(const char* title, NameOf name_of_value) {
  std::printf("%s\n", title);
  for (std::size_t i = 0; i < static_cast<std::size_t>(Enum::count_); ++i) {
    line(name_of_value(static_cast<Enum>(i)));
  }
}

void explain(BehaviourSwitch which) {
  const BehaviourText& text = describe(which);
  const auto print = [](const char* what, std::string_view value) {
    std::printf("%s%.*s", what, static_cast<int>(value.size()), value.data());
  };
  print("", text.name);
  print(is_withdrawn(which) ? ": withdrawn, has no effect: " : ": faithful: ", text.faithful);
  if (!is_withdrawn(which)) print(". hardened: ", text.hardened);
  print(". Shown by ", text.shown_by);
  print(". Source: ", text.source);
  std::printf("\n");
}

}  // namespace

int list_behaviours() {
  for (std::size_t i = 0; i < static_cast<std::size_t>(BehaviourSwitch::count_); ++i) {
    explain(static_cast<BehaviourSwitch>(i));
  }
  return 0;
}

int list_bugs() {
  for (std::size_t i = 0; i < static_cast<std::size_t>(SeededBug::count_); ++i) {
    const SeededBugText& bug = describe(static_cast<SeededBug>(i));
    std::string text = std::string(bug.name) + ": " + std::string(bug.mistake);
    if (!bug.incident.empty()) text += " (" + std::string(bug.incident) + ")";
    std::puts(text.c_str());
  }
  return 0;
}

int list() {
  section<faults::FaultKind>("faults", [](auto kind) { return faults::name_of(kind); });
  section<EventName>("events", [](auto name) { return drydock::name_of(name); });
  section<CrashPoint>("crash points", [](auto point) { return drydock::name_of(point); });
  section<BuggifySite>("buggify sites", [](auto site) { return drydock::name_of(site); });
  section<reports::Metric>("quantities for expectations",
                           [](auto metric) { return reports::name_of(metric); });
  std::printf("stages (the NAME in stage.NAME)\n");
  for (const std::string_view name : reports::stage_names()) line(name);
  section<WaitPlace>("wait sites", [](auto place) { return drydock::name_of(place); });
  section<BehaviourSwitch>("behaviour switches (drydock list behaviours explains them)",
                           [](auto which) { return drydock::name_of(which); });
  section<SeededBug>("seeded bugs", [](auto bug) { return drydock::name_of(bug); });
  std::printf("behaviour presets\n");
  for (const std::string_view name : Behaviour::preset_names()) line(name);
  return 0;
}

}  // namespace drydock::cli
