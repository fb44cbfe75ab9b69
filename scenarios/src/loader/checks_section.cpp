// checks: how the facts of the user's programs must relate.
#include <fmt/format.h>

#include "scenarios/src/drill/did_you_mean.hpp"
#include "scenarios/src/loader/defaults.hpp"
#include "scenarios/src/loader/sections.hpp"

namespace drydock::scenarios {
namespace {

using reports::CheckKind;

Names facts_of(const Drill& drill) {
  Names names;
  for (const CommandSpec& program : drill.application.programs) {
    for (const auto& [name, pattern] : program.facts) {
      if (std::ranges::count(names, name) == 0) names.push_back(name);
    }
  }
  return names;
}

std::string read_deliveries(const JsonAt& json, const Drill& drill, const std::string& checked) {
  std::string name = json.text();
  const bool is_fact = !drill.application.sources_of(name).empty();
  if (is_fact == (drill.application.program(name) != nullptr)) {
    Names known = facts_of(drill);
    append(known, names_of(drill.application.programs));
    json.refuse(is_fact ? "is both a fact and a program; rename one of them"
                        : no_such("program or fact", name, known),
                {"/programs"});
  }
  if (name == checked) json.refuse("must be another fact than the one that is checked");
  return name;
}

// One item can ask for several checks, such as "every A in B, and once".
void read_check(const JsonAt& json, Drill& drill) {
  json.allow_only({"every", "only", "in", "once", "in_order", "at_least", "deliveries", "cells"});
  if (json.has("every") == json.has("only")) json.refuse("must have one of every and only");
  const bool is_every = json.has("every");
  reports::FactCheck check{.kind = is_every ? CheckKind::every : CheckKind::only,
                           .fact = read_fact_name(json.at(is_every ? "every" : "only"), drill)};
  if (json.has("in")) check.in = read_fact_name(json.at("in"), drill);
  if (check.in == check.fact) json.at("in").refuse("must be another fact");
  json.read("at_least", check.at_least, &JsonAt::count, 0, 1'000'000'000);
  json.read("cells", check.cells, read_cell_values, drill);
  const bool once = json.has("once") && json.at("once").boolean();
  const bool in_order = json.has("in_order") && json.at("in_order").boolean();
  if (check.in.empty() && (in_order || !once || !is_every))
    json.refuse("'in' is missing; name the fact to compare with");
  if (!once && json.has("deliveries")) json.at("deliveries").report(R"(needs "once": true)");

  std::vector<reports::FactCheck>& checks = drill.application.checks;
  if (!check.in.empty()) checks.push_back(check);
  if (in_order) checks.emplace_back(check).kind = CheckKind::in_order;
  if (!once) return;
  check.kind = CheckKind::once;
  if (!check.in.empty()) check.fact = std::exchange(check.in, {});
  json.read("deliveries", check.deliveries, read_deliveries, drill, check.fact);
  checks.push_back(check);
}

}  // namespace

std::string read_fact_name(const JsonAt& json, const Drill& drill) {
  std::string name = json.text();
  if (drill.application.sources_of(name).empty())
    json.refuse(no_such("fact", name, facts_of(drill)), {"/programs"});
  return name;
}

void read_checks(const JsonAt& root, Drill& drill) {
  const ApplicationSpec& application = drill.application;
  const bool needs_checks =
      application.has(CommandRole::verifier) ||
      (drill.has_own_load() ? application.has(CommandRole::client) : drill.brokers.empty());
  if (needs_checks && (!root.has("checks") || root.at("checks").json().empty())) {
    root.at("programs")
        .report(
            R"(nothing would judge these programs; add "checks": [{"every": FACT, "in": FACT}])",
            {"/programs", "/load"});
  }
  root.with("checks", [&drill](const JsonAt& checks) {
    if (!drill.has_programs()) checks.refuse("needs programs with facts", {"/programs"});
    checks.each_item([&drill](const JsonAt& json) { read_check(json, drill); });
  });
  if (!is_application(root.json()) || !root.has("faults")) return;
  const JsonAt faults = root.at("faults");
  if (faults.is_object() && faults.has(kNoFaults) && !faults.at(kNoFaults).json().empty())
    faults.at(kNoFaults).report("this name is kept for the run without faults; choose another one");
}

}  // namespace drydock::scenarios
