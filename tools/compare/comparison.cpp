#include "tools/compare/comparison.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <set>

#include "engine/types/json_input.hpp"
#include "engine/types/release.hpp"
#include "reports/record/detailed_stage.hpp"
#include "reports/record/numbers.hpp"
#include "scenarios/src/drill/drill.hpp"
#include "tools/compare/cell_pairs.hpp"
#include "tools/compare/changes.hpp"

namespace drydock::compare {
namespace {

constexpr double kFalseAlarmRisk = 0.05;

// The runs of one cell that both results have.
struct CommonCell {
  struct Runs {
    std::uint64_t seed;
    const RunValues* base;
    const RunValues* next;
  };
  const CellPair* pair;
  std::vector<Runs> runs = {};
};

[[noreturn]] void refuse_pair(const StoredResult& base, const StoredResult& next,
                              const std::string& why) {
  throw scenarios::InputError(
      single_line(fmt::format("{} and {} cannot be compared: {}", base.file, next.file, why)));
}

std::int64_t run_count(const StoredResult& result) {
  std::int64_t count = 0;
  for (const StoredCell& cell : result.cells) count += std::ssize(cell.runs);
  return count;
}

void check_comparable(const StoredResult& base, const StoredResult& next) {
  if (base.drill != next.drill) {
    refuse_pair(base, next,
                fmt::format("they are results of different drills, {} and {}; run the same drill",
                            base.drill, next.drill));
  }
  if (base.world != next.world) {
    refuse_pair(base, next,
                fmt::format("they ran in different worlds, {} and {}; use the same --world",
                            base.world->name, next.world->name));
  }
  for (const StoredResult* result : {&base, &next}) {
    if (run_count(*result) > 0) continue;
    refuse_pair(base, next, result->file + " has no finished run; run the drill again");
  }
}

std::vector<CommonCell> common_cells(const StoredResult& base, const StoredResult& next,
                                     const std::vector<CellPair>& pairs) {
  std::vector<CommonCell> cells;
  for (const CellPair& pair : pairs) {
    cells.push_back({&pair});
    for (const auto& [seed, values] : pair.next->runs) {
      const auto run = pair.base.runs.find(seed);
      if (run != pair.base.runs.end()) cells.back().runs.push_back({seed, &run->second, &values});
    }
  }
  if (cells.empty()) refuse_pair(base, next, "they have no cell in common; use the same matrix");
  std::erase_if(cells, [](const CommonCell& cell) { return cell.runs.empty(); });
  if (cells.empty()) refuse_pair(base, next, "they have no seed in common; use the same --seed");
  return cells;
}

// Returns nothing if the gate does not concern the cell.
// These gates are shown even if neither result has any damage.
bool is_main_damage(const Gate& gate) {
  return gate.metric == "acked_loss" || (gate.is_damage && gate.metric.starts_with("check."));
}

std::optional<GateResult> measure(const CommonCell& cell, const Gate& gate) {
  GateResult result{.cell = cell.pair->label, .gate = gate};
  std::vector<double> base;
  std::vector<double> next;
  std::vector<PairedValues> pairs;
  bool recorded = false;
  bool above_zero = false;
  double worst = 0;
  for (const auto& [seed, base_run, next_run] : cell.runs) {
    const auto before = base_run->find(gate.metric);
    const auto after = next_run->find(gate.metric);
    bool in_base = before != base_run->end();
    bool in_next = after != next_run->end();
    recorded = recorded || in_base || in_next;
    // A run without an answer can prove damage, but nothing else.
    if (base_run->contains(kNoAnswer) && !gate.is_damage) in_base = false;
    if (in_base && in_next && next_run->contains(kNoAnswer))
      in_next = gate.is_damage && after->second >= before->second;
    above_zero = above_zero || (in_base && before->second > 0) || (in_next && after->second > 0);
    if (in_base && !in_next) ++result.unmeasured;
    if (!in_base || !in_next) continue;
    base.push_back(before->second);
    next.push_back(after->second);
    // The test looks for an increase.
    pairs.push_back(gate.higher_is_worse ? PairedValues{base.back(), next.back()}
                                         : PairedValues{next.back(), base.back()});
    if (pairs.back().next < pairs.back().base) ++result.better;
    if (pairs.back().next <= pairs.back().base) continue;
    ++result.worse;
    if (pairs.back().next - pairs.back().base <= worst) continue;
    worst = pairs.back().next - pairs.back().base;
    result.worst_seed = seed;
  }
  const bool only_if_found =
      gate.is_secondary || (gate.is_default && gate.is_damage && !is_main_damage(gate));
  if (!recorded || (only_if_found && !above_zero)) return std::nullopt;
  result.seeds = std::ssize(pairs);
  if (pairs.empty()) return result;
  result.base = gate.figure_of(base);
  result.next = gate.figure_of(next);
  result.test = gate.percentile && gate.higher_is_worse ? percentile_test(pairs, *gate.percentile)
                                                        : signed_rank_test(pairs);
  return result;
}

// `risk` is the share of one test in the risk of a false alarm.
Outcome outcome_of(const GateResult& result, double risk) {
  if (result.seeds == 0) return Outcome::not_measured;
  const bool exceeded = result.gate.exceeded(result.base, result.next);
  if (result.is_new_damage() || (exceeded && result.test.p <= risk)) return Outcome::regression;
  // A store that NEW could not read may hide a loss.
  if (is_main_damage(result.gate) && result.unmeasured > 0) return Outcome::not_measured;
  if (result.worse + result.better == 0 || (result.gate.is_secondary && !exceeded))
    return Outcome::ok;
  if (std::exp2(-static_cast<double>(result.seeds)) > risk) return Outcome::too_few_seeds;
  if (!exceeded) return Outcome::ok;
  return result.test.p_min > risk ? Outcome::too_few_seeds : Outcome::chance;
}

// Decides either the secondary gates or the others. Returns the fewest seeds that their tests need.
std::int64_t decide_outcomes(std::vector<GateResult>& results, bool secondary) {
  // A gate whose values are all equal cannot raise an alarm, so it needs no share of the risk.
  const auto tests = std::ranges::count_if(results, [secondary](const GateResult& result) {
    return result.gate.is_secondary == secondary && result.worse + result.better > 0;
  });
  const double risk = kFalseAlarmRisk / std::max(1.0, static_cast<double>(tests));
  for (GateResult& result : results) {
    if (result.gate.is_secondary == secondary) result.outcome = outcome_of(result, risk);
  }
  return static_cast<std::int64_t>(std::ceil(-std::log2(risk)));
}

// Replaces the default gate on group.outage with one for each group of the cell. Otherwise the
// group with the longest outage would hide the others.
std::vector<Gate> gates_for(const CommonCell& cell, const std::vector<Gate>& gates) {
  std::vector<Gate> expanded;
  for (const Gate& gate : gates) {
    if (!gate.is_default || gate.metric != kGroupOutage) {
      expanded.push_back(gate);
      continue;
    }
    const std::string prefix = gate.metric + "[";
    std::set<std::string> seen;
    for (const CommonCell::Runs& runs : cell.runs) {
      for (const auto& [metric, value] : *runs.next) {
        if (!metric.starts_with(prefix) || !seen.insert(metric).second) continue;
        expanded.push_back(gate);
        expanded.back().metric = metric;
        expanded.back().text.replace(0, gate.metric.size(), metric);
      }
    }
  }
  return expanded;
}

std::int64_t runs_without_answer(const StoredResult& result) {
  std::int64_t count = 0;
  for (const StoredCell& cell : result.cells) {
    for (const auto& [seed, values] : cell.runs) count += values.contains(kNoAnswer) ? 1 : 0;
  }
  return count;
}

// Returns a text such as "JVM start, 13.1 s -> 17.0 s". It is empty if no stage explains a tenth of
// the outage's growth, as when the clients have waited but the brokers have not.
std::string grown_stage(const CommonCell& cell, const GateResult& outage) {
  std::string text;
  double most = outage.next == kEndless ? 0 : std::max(outage.next - outage.base, 0.0) / 10;
  for (std::size_t i = 0; i < reports::kDetailedStages; ++i) {
    const auto stage = static_cast<reports::DetailedStage>(i);
    const auto times =
        measure(cell, {.metric = fmt::format("stage.{}", name_of(stage)), .percentile = 50});
    if (!times || times->next - times->base <= most) continue;
    most = times->next - times->base;
    text = fmt::format("{}, {} -> {}", words_for(stage),
                       reports::duration_text(static_cast<std::int64_t>(times->base)),
                       reports::duration_text(static_cast<std::int64_t>(times->next)));
  }
  return text;
}

// Returns those `findings` of the result `own` whose fault the `other` result has tried, without
// having them among `its` findings.
std::vector<StoredLoss> absent_from(const StoredResult& other, const std::vector<StoredLoss>& its,
                                    const StoredResult& own, std::vector<StoredLoss> findings) {
  std::erase_if(findings, [&](const StoredLoss& loss) {
    return std::ranges::count(other.faults_selected, loss.name) == 0 ||
           has_finding(other, its, own, loss) ||
           std::ranges::count(other.unanswered, loss.cell) > 0;
  });
  return findings;
}

// Adds the harm that only one result reports, and that no gate measures.
void note_own_harm(const char* name, const StoredResult& result, const StoredResult& other,
                   std::vector<std::string>& notes) {
  // A fault that loses messages is not listed as an outage too.
  for (const StoredLoss& outage :
       absent_from(other, other.losses, result,
                   absent_from(other, other.outages, result, result.outages))) {
    notes.push_back(single_line(fmt::format("{}: only in {} do writes never resume if {}.",
                                            outage.name, name, outage.condition)));
  }
  // Two different sentences can be about the same loss, so neither is said to be new or gone.
  const auto is_own = [&result](const std::string& risk) {
    return std::ranges::count(result.known_losses, risk) > 0;
  };
  const char* const only = std::ranges::all_of(other.known_losses, is_own) ? "Only " : "";
  for (const std::string& risk : result.known_losses) {
    if (std::ranges::count(other.known_losses, risk) == 0)
      notes.push_back(fmt::format("{}{} reports this known loss, which no gate measures. {}", only,
                                  name, single_line(risk)));
  }
}

std::vector<std::string> notes_about(const StoredResult& base, const StoredResult& next,
                                     const std::vector<CommonCell>& cells) {
  std::vector<std::string> notes;
  std::set<std::pair<std::string, std::uint64_t>> in_base;  // By cell and seed.
  std::set<std::pair<std::string, std::uint64_t>> in_next;
  std::int64_t unread = 0;
  for (const CommonCell& cell : cells) {
    for (const CommonCell::Runs& runs : cell.runs) {
      in_base.emplace(cell.pair->base.id, runs.seed);
      in_next.emplace(cell.pair->next->id, runs.seed);
    }
    unread += std::ranges::count_if(cell.runs, [](const CommonCell::Runs& runs) {
      // Only a drill with programs has the second metric, and it need not have a load of Drydock's.
      return !runs.base->contains("acked_loss") && !runs.base->contains("check.stalls");
    });
  }
  if (std::ranges::any_of(
          cells, [](const CommonCell& cell) { return cell.pair->base.id != cell.pair->next->id; }))
    notes.emplace_back(
        "Equal groups share one cell, so each group is compared with the cell that stood for it. "
        "If BASE hit another group there, the two groups change places in its column.");
  if (std::ssize(in_base) < run_count(base) || std::ssize(in_next) < run_count(next)) {
    notes.push_back(fmt::format(
        "{} of BASE and {} of NEW are left out, because the other result lacks the cell or seed.",
        reports::counted(run_count(base) - std::ssize(in_base), "run"),
        run_count(next) - std::ssize(in_next)));
  }
  if (unread > 0) {
    notes.push_back(fmt::format("Loss is not compared in {} whose store BASE could not read.",
                                reports::counted(unread, "run")));
  }
  if (const std::int64_t open = runs_without_answer(base); open > 0) {
    notes.push_back(fmt::format("BASE gave no answer in {}, so only damage is compared there.",
                                reports::counted(open, "run")));
  }
  const auto failed = std::ranges::count_if(next.cells, [](const StoredCell& cell) {
    return cell.verdict != "pass" && cell.verdict != "inconclusive";
  });
  if (failed > 0) {
    notes.push_back(
        fmt::format("NEW fails its own drill in {}.", reports::counted(failed, "cell")));
  }
  if (!next.losses.empty() && base.faults_selected.empty())
    notes.emplace_back("BASE did not try NEW's loss windows, so they are not compared.");
  const auto added = std::ranges::count_if(next.entries_tried, [&base](const std::string& name) {
    return !base.faults_selected.empty() && !base.entries_tried.contains(name);
  });
  if (added > 0) {
    notes.push_back(fmt::format(
        "BASE did not try {} of NEW's entries, so they are not compared; run it again.", added));
  }
  for (const std::string& version : std::set{base.rocketmq, next.rocketmq}) {
    const RocketMqRelease release = release_named(version).value_or(kDefaultRelease);
    if (!next.world->rocketmq && nearest_modelled(release) != release)
      notes.push_back(approximation_text(release));
  }
  note_own_harm("NEW", next, base, notes);
  note_own_harm("BASE", base, next, notes);
  if (base.first_release != next.first_release) {
    notes.push_back(fmt::format(
        "{} is from the first release, in which brokers started and stopped at once. Run the other "
        "with --timing legacy to compare times.",
        base.first_release ? "BASE" : "NEW"));
  }
  return notes;
}

std::string what_is_missing(const StoredResult& base, const StoredResult& next,
                            const std::vector<CommonCell>& cells) {
  if (next.interrupted) return "NEW was interrupted; run it again.";
  for (const StoredCell& cell : base.cells) {
    const auto is_paired = [&cell](const CommonCell& each) {
      return each.pair->base.id == cell.id;
    };
    if (cell.runs.empty() || std::ranges::any_of(cells, is_paired)) continue;
    return fmt::format("NEW lacks the runs of cell {}; use the same matrix and seeds.", cell.id);
  }
  for (const StoredCell& cell : next.cells) {
    const auto is_paired = [&cell](const CommonCell& each) { return each.pair->next == &cell; };
    // An older result does not say which of its cells stood for a group without one.
    if (base.group_plans.empty() && next.group_plans.contains(cell.plan) &&
        base.cells.front().groups == cell.groups && base.entries_tried == next.entries_tried &&
        std::ranges::none_of(cells, is_paired))
      return fmt::format("BASE has no cell for {}; run it again with this release.", cell.id);
  }
  for (const std::string& cell : next.unanswered) {
    const bool tried = std::ranges::any_of(base.faults_selected, [&cell](const std::string& name) {
      return cell.empty() || cell == name || cell.starts_with(name + "-");
    });
    if (tried && std::ranges::count(base.unanswered, cell) == 0)
      return "NEW has no answer for a loss window; its own report says why.";
  }
  for (const std::string& name : base.faults_selected) {
    if (std::ranges::count(next.faults_selected, name) == 0)
      return "NEW did not try the loss windows that BASE tried; use the same --faults.";
  }
  const auto doubt = std::ranges::find_if(next.doubts, [](const reports::Doubt& each) {
    return each.decisive && each.kind != reports::DoubtKind::unsimulated;
  });
  const std::string why = doubt == next.doubts.end() ? "; its own report says why."
                                                     : ": " + single_line(doubt->sentences());
  if (const std::int64_t open = runs_without_answer(next); open > 0)
    return fmt::format("NEW gave no answer in {}{}", reports::counted(open, "run"), why);
  if (doubt != next.doubts.end() ||
      (!next.judged && std::ranges::count(next.cells, "inconclusive", &StoredCell::verdict) > 0))
    return "NEW is inconclusive" + why;
  return "";
}

// Like damage, harm in a cell that had none needs no test. But BASE must have run the same seeds.
void find_new_risks(const StoredResult& base, const StoredResult& next,
                    const std::vector<CommonCell>& cells, Comparison& comparison) {
  for (const auto& [cause, entry] : next.other_harm) {
    const std::string text = single_line(fmt::format("{}, if {}", cause, entry.condition));
    if (base.audited && base.entries_tried.contains(entry.name) && !base.causes.contains(cause)) {
      comparison.new_risks.push_back(text);
    } else {
      comparison.other_risks.push_back({.text = "NEW has the harm " + text});
    }
  }
  for (const StoredRisk& risk : next.risks) {
    const auto base_has_it = [&](const std::string& cell) {
      return std::ranges::any_of(base.risks, [&](const StoredRisk& old) {
        return old.kind == risk.kind && old.cell == cell;
      });
    };
    const auto shows_none = [&](const CommonCell& cell) {
      return cell.pair->next->id == risk.cell && !base_has_it(cell.pair->base.id) &&
             cell.runs.size() == cell.pair->next->runs.size();
    };
    const auto shows_it = [&](const CommonCell& cell) {
      return cell.pair->next->id == risk.cell && base_has_it(cell.pair->base.id);
    };
    const std::string text = single_line(risk.cell + (risk.cell.empty() ? "" : ": ") + risk.text);
    // The gate send.failed_share decides how many sends may fail.
    if (risk.kind == reports::name_of(reports::RiskKind::dead_producer)) {
      comparison.other_risks.push_back({.text = text});
    } else if (base.judged && base.audited >= next.audited &&
               std::ranges::any_of(cells, shows_none)) {
      comparison.new_risks.push_back(text);
    } else {
      comparison.other_risks.push_back({.text = text});
      if (base_has_it(risk.cell) || std::ranges::any_of(cells, shows_it)) continue;
      comparison.notes.push_back("BASE does not show whether it has this harm of NEW: " + text +
                                 ".");
    }
  }
}

// A cell that has lost a kind of fault can look better only because it tests less.
std::vector<reports::Doubt> doubts_with_dropped_faults(const std::vector<CellPair>& pairs,
                                                       const StoredResult& next) {
  std::vector<reports::Doubt> doubts = next.doubts;
  for (const CellPair& pair : pairs) {
    const StoredCell& cell = *pair.next;
    if (cell.runs.empty()) continue;
    for (const std::string& kind : pair.base.fault_kinds) {
      if (cell.fault_kinds.contains(kind)) continue;
      doubts.push_back(
          {.kind = reports::DoubtKind::fault_missed,
           .text = single_line(fmt::format("{} lacks the {} that BASE tested",
                                           cell.id.empty() ? "the plan" : cell.id, kind)),
           .remedy = "Compare results of the same plan.",
           .decisive = false});
    }
  }
  return doubts;
}

}  // namespace

reports::Status Comparison::status() const {
  const Outcome worst = results.front().outcome;
  if (worst == Outcome::regression || !opened.empty() || !new_risks.empty())
    return reports::Status::fail;
  const bool open = worst < Outcome::chance || !unsimulated.empty() || !incomplete.empty();
  return open ? reports::Status::inconclusive : reports::Status::pass;
}

Comparison comparison_of(const StoredResult& base, const StoredResult& next,
                         const std::vector<Gate>& gates) {
  check_comparable(base, next);
  const std::vector<CellPair> pairs = cell_pairs(base, next);
  const std::vector<CommonCell> cells = common_cells(base, next, pairs);
  Comparison comparison{.drill = next.drill,
                        .base_file = base.file,
                        .next_file = next.file,
                        .changes = changes_between(base, next),
                        .notes = notes_about(base, next, cells),
                        .unsimulated = next.unsimulated,
                        .incomplete = what_is_missing(base, next, cells)};
  for (const CellPair& pair : pairs) {
    if (next.replays.contains(pair.next->id))
      comparison.replays[pair.label] = next.replays.at(pair.next->id);
  }
  comparison.opened = absent_from(base, base.losses, next, next.losses);
  if (!next.interrupted && next.unsimulated.empty())
    comparison.closed = absent_from(next, next.losses, base, base.losses);
  find_new_risks(base, next, cells, comparison);
  for (const reports::Doubt& doubt : doubts_with_dropped_faults(pairs, next)) {
    if (doubt.decisive) continue;
    comparison.doubts.push_back(doubt);
    const std::string text = single_line(doubt.sentences());
    std::erase(comparison.notes, text);
    comparison.notes.push_back((doubt.kind == reports::DoubtKind::differs
                                    ? "NEW's runs differ from its setup. "
                                    : "In NEW, ") +
                               text);
  }
  std::vector<GateResult>& results = comparison.results;
  std::set<std::string> uncompared;
  for (const CommonCell& cell : cells) {
    comparison.seeds = std::max<std::int64_t>(comparison.seeds, std::ssize(cell.runs));
    for (const Gate& gate : gates_for(cell, gates)) {
      std::optional<GateResult> result = measure(cell, gate);
      if (!result) continue;
      if (gate.is_secondary && result->seeds == 0) {
        uncompared.insert(gate.metric);
        continue;
      }
      if (gate.metric == "rto" || gate.metric == "rto.fault")
        result->grown_stage = grown_stage(cell, *result);
      results.push_back(std::move(*result));
    }
  }
  for (const Gate& gate : gates) {
    const auto is_of_gate = [&gate](const GateResult& each) { return each.gate.text == gate.text; };
    if (gate.is_default || std::ranges::any_of(results, is_of_gate)) continue;
    if (next.unmeasured.contains(gate.metric)) {
      comparison.incomplete =
          fmt::format("NEW examined nothing for {}; give the drill that load, or remove the gate.",
                      gate.metric);
      continue;
    }
    throw scenarios::InputError(fmt::format(
        "--gate '{}': neither result records {}; see \"metrics\" of a run in result.json",
        gate.text, gate.metric));
  }
  if (results.empty()) refuse_pair(base, next, "no run has measured a loss or an outage");
  if (!uncompared.empty()) {
    comparison.notes.push_back(
        fmt::format("Only one result has values for {}, so they are not compared.",
                    fmt::join(uncompared, ", ")));
  }

  const std::int64_t primary_seeds = decide_outcomes(results, /*secondary=*/false);
  const std::int64_t secondary_seeds = decide_outcomes(results, /*secondary=*/true);
  std::ranges::stable_sort(results, {}, &GateResult::outcome);
  comparison.seeds_needed = results.front().gate.is_secondary ? secondary_seeds : primary_seeds;
  return comparison;
}

}  // namespace drydock::compare
