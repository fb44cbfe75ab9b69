// Makes a failing trial simpler, step by step, for as long as its signature stays the same.
//
// A step moves everything behind it in time, so a failure that needs a narrow moment may vanish by
// chance. Steps are therefore also tried under other seeds, which are other schedules.
//
// All state is the trial: to go on with a shrink that was stopped, give it its own result.
#pragma once

#include <functional>
#include <span>

#include "faults/nemesis/atlas.hpp"
#include "scenarios/src/explore/trial.hpp"

namespace drydock::scenarios {

struct ShrinkMeans {
  std::function<Outcome(const Trial&)> run;
  // What its plan suspends; none if it is no valid drill. A step never suspends more than the first
  // trial did: it would turn a bug into a loss that was never promised away.
  std::function<std::optional<faults::Suspensions>(const Trial&)> survey;
  // Asked before each run of a step.
  std::function<bool()> may_go_on = [] { return true; };
  // Told of each step that was taken.
  std::function<void(const Trial&, const Outcome&)> stepped = [](const Trial&, const Outcome&) {};
  // A step is tried under at most this many seeds.
  std::uint64_t schedules_max = UINT64_MAX;
  // It gets the trials that follow if the next step fails, so that `run` can make them in advance.
  std::function<void(std::span<const Trial>)> expect = [](std::span<const Trial>) {};
};

enum class ShrinkEnd : std::uint8_t {
  smallest,  // No step keeps the failure.
  stopped,   // By `may_go_on`.
  no_failure,
  flaky,  // Two runs of the first trial differ.
};

struct Shrunk {
  Trial trial;
  Outcome outcome;
  ShrinkEnd end = ShrinkEnd::smallest;
  std::int64_t runs = 0;
};

Shrunk shrink(const Trial& trial, const ShrinkMeans& means);

}  // namespace drydock::scenarios
