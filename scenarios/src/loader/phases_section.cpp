// phases: how long each part of a run lasts, and what it waits for.
#include <algorithm>

#include "scenarios/src/drill/did_you_mean.hpp"
#include "scenarios/src/drill/units.hpp"
#include "scenarios/src/drill/word.hpp"
#include "scenarios/src/loader/sections.hpp"

namespace drydock::scenarios {
namespace {

// A judge waits for a second pass of the dispatch before it reads: see scenarios/audit.
constexpr Duration kJudgeMin = Duration::s(2);

void read_phase_end(const JsonAt& until, const Drill& drill, PhaseSpec& phase) {
  if (until.is_object()) {
    until.allow_only({"event", "occurrence"});
    phase.until = PhaseEnd::event;
    until.require("event", phase.event, read_event);
    phase.occurrence = read_occurrence(until);
    return;
  }
  const std::string text =
      read_choice(until, {"writes-resume", "groups-resume", "brokers-serving", "slaves-caught-up"},
                  R"(, or {"event": NAME})");
  if (text == "writes-resume" || text == "groups-resume") {
    phase.until = PhaseEnd::writes_resume;
    phase.every_group = text == "groups-resume";
  } else if (text == "brokers-serving") {
    phase.until = PhaseEnd::brokers_serving;
    if (drill.brokers.empty())
      until.refuse("the topology has no broker to wait for; add one", {kBrokerNames});
  } else {
    phase.until = PhaseEnd::slaves_caught_up;
    if (std::ranges::count(drill.brokers, "slave", &BrokerSpec::role) > 0) return;
    until.refuse("the topology has no slave to wait for; add one", {kBrokerRoles});
  }
}

PhaseSpec read_phase(const JsonAt& json, const Drill& drill) {
  PhaseSpec phase;
  if (!json.is_object()) {
    phase.at_most = json.duration();
    return phase;
  }
  json.allow_only({"at_most", "until", "then"});
  json.require("at_most", phase.at_most, &JsonAt::duration);
  json.read("then", phase.then, &JsonAt::duration);
  if (phase.then > Duration() && phase.then >= phase.at_most) {
    json.at("then").report("must be less than at_most, which ends the phase in any case",
                           {"at_most"});
  }
  read_phase_end(json.at("until"), drill, phase);
  return phase;
}

Duration read_preparation(const JsonAt& json) {
  if (!json.is_object()) return json.duration();
  json.allow_only({"at_most"});
  return json.at("at_most").duration();
}

}  // namespace

std::uint64_t read_occurrence(const JsonAt& when) {
  std::uint64_t occurrence = 1;
  when.read("occurrence", occurrence, &JsonAt::count, 1, 1'000'000'000);
  return occurrence;
}

EventName read_event(const JsonAt& json) {
  const auto name = faults::event_named(json.text());
  if (!name)
    json.refuse("unknown event; see 'drydock list'" + did_you_mean<EventName>(json.text()));
  return *name;
}

void read_phases(const JsonAt& phases, Drill& drill) {
  phases.allow_only({"prepare", "warm", "inject", "hold", "heal", "settle", "repair", "judge"});
  phases.read("repair", drill.phases.repair, &JsonAt::duration);
  phases.read("prepare", drill.phases.prepare, read_preparation);
  phases.require("warm", drill.phases.warm, read_phase, drill);
  phases.require("inject", drill.phases.inject, read_phase, drill);
  phases.require("hold", drill.phases.hold, read_phase, drill);
  phases.require("heal", drill.phases.heal, read_phase, drill);
  phases.require("settle", drill.phases.settle, read_phase, drill);
  phases.require("judge", drill.phases.judge, read_phase, drill);
  if (drill.phases.judge.at_most < kJudgeMin) {
    phases.at("judge").report("must be at least " + text_of(kJudgeMin) +
                              ", because it first waits 1 s for pending work");
  }
}

}  // namespace drydock::scenarios
