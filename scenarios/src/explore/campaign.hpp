// scenarios/explore looks for runs that fail, and makes them small.
//
//   campaign       from a scenario and a seed to a trial with drawn faults
//   trial          one run as a value, and what came of it
//   scenario_text  a scenario that can be edited place by place
//   guidance       which generators still find something new
//   moves          trials that are a step simpler than a given one
//   shrink         takes such steps for as long as the failure stays the same
//
// A trial is an ordinary drill: whatever is explored can be written to a file, edited, and given to
// `drydock run`. Nothing here runs one; the caller does, in a world of its choice.
//
// This file: the campaign.
#pragma once

#include <functional>

#include "faults/nemesis/nemesis.hpp"
#include "scenarios/src/explore/trial.hpp"

namespace drydock::scenarios {

// Only a world knows its disks.
using HasVolatileCache = std::function<bool(const DiskSpec&)>;

// The drill has brokers.
faults::Arena arena_of(const Drill& drill, const Cell& cell, const HasVolatileCache& has_cache);

struct CampaignOptions {
  faults::Limits limits = faults::Limits::atlas;
  std::optional<std::string> preset = std::nullopt;  // None: the scenario's own.
  std::vector<std::string> bugs = {};                // Seeded; none: the scenario's own.
};

struct DrawnTrial {
  Trial trial;
  std::string drill;
  reports::CellId cell;
  std::vector<std::size_t> generators;
  faults::Suspensions suspended;
};

// Takes topology, configuration, load, matrix and the phases `warm` and `inject` from its
// scenarios. Their faults and expectations, which speak of each other, are replaced.
class Campaign {
 public:
  // Throws InputError: a scenario without brokers, an unknown preset or bug.
  Campaign(std::vector<Experiment> experiments, CampaignOptions options,
           HasVolatileCache has_cache);

  // The seed draws scenario, cell, faults, buggify sites, and whether the schedule is perturbed.
  // `weights`: see faults::draw_faults.
  DrawnTrial draw(std::uint64_t seed, std::span<const std::int64_t> weights = {}) const;
  // The same with the caller's faults. It is checked for what they do not suspend.
  DrawnTrial with(faults::Plan plan, std::uint64_t seed) const;
  // The same with faults that the caller draws for the chosen cell.
  using Planner = std::function<faults::DrawnPlan(const faults::Arena&)>;
  DrawnTrial make(std::uint64_t seed, const Planner& planner) const;
  // Returns the cell that these functions choose for a seed.
  const Cell& cell_of(std::uint64_t seed) const { return *choice_of(seed).second; }

 private:
  std::pair<const Experiment*, const Cell*> choice_of(std::uint64_t seed) const;
  void set_behaviour(Trial& trial) const;

  std::vector<Experiment> experiments_;
  CampaignOptions options_;
  HasVolatileCache has_cache_;
};

}  // namespace drydock::scenarios
