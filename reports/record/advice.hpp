// What the adviser has found out. reports/render/advice_words puts it into words.
#pragma once

#include <algorithm>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "reports/record/cause.hpp"
#include "reports/record/drill_result.hpp"
#include "reports/record/hazard.hpp"

namespace drydock::reports {

inline constexpr std::int64_t kEndlessOutage = std::numeric_limits<std::int64_t>::max();

// An entry of the catalogue, or a cell of a drill.
struct FaultCase {
  std::string name;
  std::string condition;  // The words that follow "if". It is empty for the cell of a drill.
  int needs = 1;          // The number of things that must go wrong.
  std::int64_t lost = 0;
  std::uint64_t seed = 0;       // The seed of the worst run.
  std::string defect = {};      // A sentence, if only a defect of RocketMQ explains a loss here.
  Cause cause = Cause::count_;  // It is set in lists of harms.
  Onset onset = Onset::now;
  Hazard hazard = {};  // It is set for the entries that need one fault.
};
using FaultCases = std::vector<FaultCase>;

// The entry of the catalogue that the main job's second step is for.
inline constexpr const char* kDestroyedHost = "destroyed";

inline bool lists(const FaultCases& cases, const std::string& name) {
  return std::ranges::count(cases, name, &FaultCase::name) > 0;
}

// Keeps for each cause the first of the cases for which least must go wrong.
inline FaultCases one_per_cause(FaultCases harms) {
  std::ranges::stable_sort(harms, {}, [](const FaultCase& each) {
    return std::pair(each.needs, each.onset != Onset::now);
  });
  FaultCases ways;
  for (FaultCase& each : harms) {
    if (std::ranges::count(ways, each.cause, &FaultCase::cause) == 0)
      ways.push_back(std::move(each));
  }
  return ways;
}

inline bool loses_messages(Cause cause) {
  return definition_of(cause).harm == RiskKind::loss || cause == Cause::deleted_unread;
}

// Returns false for harm that affects only messages that were not acknowledged.
inline bool is_flaw(Cause cause) { return definition_of(cause).harm != RiskKind::torn; }

// What the faults do to the cluster, with or without a change.
struct Outlook {
  std::int64_t single_faults = 0;  // The number of cases that need one fault.
  std::int64_t combinations = 0;   // The number of cases that need several.
  FaultCases losses;
  FaultCases harms;       // One for each entry and cause, including the harm that is no loss.
  FaultCases unanswered;  // A store could not be read, or the fault missed.
  FaultCases endless;     // Writes never resumed after one fault.
  std::int64_t longest_outage_ns = 0;  // The longest median of the outages that ended.
  std::int64_t send_ns = 0;            // The median without a fault, or 0 if it is not known.
};

// A difference that is larger than the spread between seeds.
struct OutageChange {
  FaultCase fault;
  std::int64_t before_ns = 0;  // Either time can be kEndlessOutage.
  std::int64_t after_ns = 0;
  bool counts_slowdown = false;  // One of the times is that of failing or slow sends.

  bool is_cost() const { return after_ns > before_ns; }
};

// A change that is offered. A time that differs only as much as seeds do has its present value.
struct Fix {
  std::string letter;
  std::string title;                            // "2 slaves"
  std::vector<std::string> parts;               // Each is one setting or one other step.
  std::map<std::string, std::string> settings;  // Its keys of broker.conf.
  std::int64_t new_hosts = 0;
  bool only_settings = false;
  bool needs_code = false;        // It has a switch of Drydock's model, which RocketMQ lacks.
  bool best = false;              // --fix-out writes this one by default.
  bool start_here = false;        // It is the first fix, prevents harm, and has no cost.
  bool has_untried_cost = false;  // One of its caveats is an outage that no run shows.
  Outlook outlook;
  FaultCases worse_under;  // The single faults that do more harm than today, apart from latency.
  FaultCases closes;
  FaultCases opens;
  std::vector<OutageChange> outages;     // The largest gain comes first, and the largest cost last.
  std::vector<std::string> caveats;      // Sentences on what the figures do not show.
  std::vector<std::string> new_defects;  // Those of `caveats` that describe a known loss.
  // These two are `parts` as instructions: lines for broker.conf, and clauses such as "upgrade to
  // RocketMQ 5.5.1".
  std::vector<std::string> lines;
  std::vector<std::string> actions;

  bool trades_availability() const {
    return has_untried_cost || (!closes.empty() && !outages.empty() && outages.back().is_cost());
  }
};

// A change that was simulated.
struct TriedChange {
  std::string text;                             // The whole change in words.
  std::map<std::string, std::string> settings;  // Its keys of broker.conf.
  std::int64_t added_slaves = 0;                // In all groups together.
  bool best = false;
  std::vector<CellResult> cells = {};
};

// Sends fail or are slow under a fault, although the topic is not down.
struct DegradedSends {
  FaultCase fault;
  std::string cause;  // The name of a Cause.
  std::string text;   // What happened in the worst run, and why.
  std::string remedy;
  bool minor = false;  // The topic kept half of its rate, and under a quarter of the sends failed.
};

// The cheapest of the clusters that single faults harm least.
struct StrongestCluster {
  std::string letter;  // It is empty for the cluster as it is.
  std::int64_t clusters_tried = 0;
  // One case for each cause of harm from one fault, with the id of a known defect as its `defect`.
  // The cause that most of the tried clusters share comes first.
  FaultCases obstacles = {};
  bool is_flawless = false;  // It loses nothing, and resumes, after every single fault that ran.
};

struct Advice {
  Outlook now;
  std::vector<Fix> fixes = {};  // The one with the least harmful cost comes first.
  std::optional<StrongestCluster> strongest = std::nullopt;
  std::string why_no_fix = {};  // A sentence. It applies if no fix is the best.
  std::vector<DegradedSends> degraded = {};
  std::string needed_faults = {};  // A sentence, if the run with the loss has several faults.
  std::vector<TriedChange> tried = {};
  std::vector<std::string> avoided = {};  // Sentences on changes that a known defect rules out.
  // The main job's fix to start with, and then the one with the fewest hosts that survives a
  // destroyed host, if another is needed for that. Each has the letter of the same change in
  // `fixes`. The steps do not depend on how far the search went.
  std::vector<Fix> steps = {};

  // Returns null if no change prevents a loss or an endless outage.
  const Fix* best() const {
    const auto found = std::ranges::find(fixes, true, &Fix::best);
    return found == fixes.end() ? nullptr : &*found;
  }
  // Returns the letter that a value of --fix means. That is a letter, or the number of a step.
  std::string letter_of(const std::string& name) const {
    for (std::size_t i = 0; i < steps.size(); ++i) {
      if (name == std::to_string(i + 1)) return steps[i].letter;
    }
    return name;
  }
  bool ends_all_loss() const {
    const Fix* const fix = best();
    return fix != nullptr && fix->outlook.losses.empty() && fix->outlook.unanswered.empty();
  }
};

}  // namespace drydock::reports
