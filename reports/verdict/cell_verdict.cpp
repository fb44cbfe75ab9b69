#include "reports/verdict/cell_verdict.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "reports/expect/expect.hpp"
#include "reports/verdict/cell_risks.hpp"
#include "reports/verdict/expectation_doubts.hpp"
#include "reports/verdict/status.hpp"

namespace drydock::reports {
namespace {

// Returns true if another seed with the evidence removes the doubt.
bool adds_up(const Doubt& doubt) {
  return doubt.kind == DoubtKind::unmeasured || doubt.kind == DoubtKind::fault_unfelt ||
         doubt.kind == DoubtKind::untested ||
         (doubt.kind == DoubtKind::fault_cut_short && !doubt.expectation.empty());
}

// Returns true if the run answers the expectations for which it has no doubt of their own.
bool gives_answers(const RunResult& run) {
  if (run.verdict != Verdict::inconclusive) return run.verdict != Verdict::harness;
  return !run.doubts.empty() && std::ranges::none_of(run.doubts, [](const Doubt& doubt) {
    return doubt.decisive && doubt.expectation.empty();
  });
}

// Collects the answers of a cell's runs to one expectation.
class AnswerTally {
 public:
  explicit AnswerTally(const Expectation& expectation)
      : result_{.expectation = expectation}, text_(text_of(expectation)) {}

  void take(const RunResult& run) {
    const Expectation& expectation = result_.expectation;
    if (const std::optional<Probe> probe = missing_probe(expectation, run))
      result_.missing_probe = probe;
    if (!gives_answers(run) || (!run.loss.read && is_of_store(expectation.metric))) return;
    const auto [value, examined] = read_metric(expectation, run);
    result_.examined += examined.count;
    result_.unexamined += examined.rest;
    if (std::ranges::count(run.doubts, text_, &Doubt::expectation) > 0) return;
    ++result_.runs;
    result_.runs_for += holds_in(expectation, run) ? 1 : 0;
    values_.push_back(value);
    values_with_rest_.push_back(value ? std::optional(examined.with_rest(*value)) : value);
  }

  // Adds a doubt to `doubts` if the expectation is open and they do not yet say why.
  ExpectationResult finish(std::int64_t cell_runs, std::vector<Doubt>& doubts) {
    const Expectation& expectation = result_.expectation;
    if (result_.runs > 0) {
      std::erase_if(
          doubts, [this](const Doubt& each) { return each.expectation == text_ && adds_up(each); });
    }
    if (result_.evaluated()) compare(cell_runs, doubts);
    const auto own = std::ranges::find(doubts, text_, &Doubt::expectation);
    if (own != doubts.end() && (result_.holds || result_.runs == 0)) {
      result_.doubt = own->text;
      result_.holds = false;
    }
    const auto explains = [](const Doubt& each) {
      return each.decisive && each.expectation.empty();
    };
    if (result_.evaluated() || own != doubts.end() || std::ranges::any_of(doubts, explains))
      return result_;
    const bool unread = result_.runs == 0 && is_of_store(expectation.metric);
    doubts.push_back({.kind = unread ? DoubtKind::store_unread : DoubtKind::too_few_seeds,
                      .text = text_ + ": " + why_open(result_),
                      .remedy = unread ? "It needs a store that can be read at the end."
                                       : "Run more seeds with --seed.",
                      .expectation = text_});
    return result_;
  }

 private:
  void compare(std::int64_t cell_runs, std::vector<Doubt>& doubts) {
    const Expectation& expectation = result_.expectation;
    if (expectation.over == Over::every_run) {
      result_.holds = result_.runs_for == result_.runs;
      return;
    }
    result_.figure = figure_of(expectation, values_);
    result_.holds = holds_for(expectation, result_.figure);
    if (result_.holds && !holds_for(expectation, figure_of(expectation, values_with_rest_)))
      doubts.push_back(doubt_of_rest(expectation, result_.unexamined));
    // The remaining seeds could still meet a lower bound.
    const bool too_low = expectation.comparison == Comparison::equal
                             ? expectation.over == Over::total && result_.figure < expectation.bound
                             : expectation.comparison == Comparison::greater ||
                                   expectation.comparison == Comparison::greater_equal;
    result_.needs_more_seeds = !result_.holds && too_low && cell_runs < expectation.seeds_of_drill;
  }

  ExpectationResult result_;
  std::string text_;
  std::vector<MetricValue> values_;
  std::vector<MetricValue> values_with_rest_;
};

// Collects the doubts, the risks and the accounts of a cell's runs.
class CellTally {
 public:
  CellTally(CellResult& cell, const std::vector<Expectation>& expectations)
      : cell_(cell), expectations_(expectations) {
    cell.doubts.clear();
    cell.risks.clear();
    cell.accounts.clear();
    cell.allowed.clear();
  }

  void take(const RunResult& run) {
    if (run.verdict != Verdict::inconclusive) verdict_ = worst(verdict_, run.verdict);
    if (run.verdict == Verdict::inconclusive && run.doubts.empty())
      take({DoubtKind::unfinished, run.note}, run);
    for (const Doubt& doubt : run.doubts) take(doubt, run);
    if (!run.has_figures()) return;
    ++runs_;
    lost_ = lost_ || !run.loss.lost.empty();
    for (std::size_t i = 0; i < run.faults.size(); ++i) {
      if (run.faults[i].breaks) breaking_.insert(static_cast<std::int32_t>(i));
    }
    for (RiskNote& risk : risks_in(run, expectations_)) {
      if (std::ranges::count(cell_.risks, risk.kind, &RiskNote::kind) > 0) continue;
      cell_.risks.push_back({risk.kind, risk.text + seed_of(run), reports::text_of(cell_.id)});
    }
    for (const Account& account : run.accounts) {
      const auto [sum, is_new] = accounts_.try_emplace({account.topic, account.group}, account);
      if (!is_new) sum->second.add(account);
    }
    for (const Metric metric : damage_metrics()) {
      if (!is_waived(metric)) continue;
      const std::int64_t count = value_of({.metric = metric}, run).value_or(0);
      if (count > 0) cell_.allowed[metric] += count;
    }
  }

  // Returns the worst verdict of a run, leaving out `inconclusive`: the doubts decide on that.
  Verdict finish(const CellTerms& terms) {
    for (auto& [name, account] : accounts_) cell_.accounts.push_back(std::move(account));
    std::vector<Doubt>& doubts = cell_.doubts;
    std::erase_if(doubts, [this](const Doubt& doubt) {
      const bool is_of_run = doubt.expectation.empty() || doubt.kind == DoubtKind::untested;
      return is_of_run && adds_up(doubt) && counts_[key_of(doubt)] < runs_;
    });
    if (terms.entry) apply_terms_of_entry();
    for (const Doubt& doubt : terms.doubts) {
      if (doubt.kind != DoubtKind::unreached || !lost_) doubts.push_back(doubt);
    }
    if (cell_.runs.empty() && doubts.empty())
      doubts.push_back({DoubtKind::unfinished, "no run was made", "Run it again."});
    return verdict_;
  }

 private:
  using Key = std::tuple<DoubtKind, std::string, std::int32_t>;

  static Key key_of(const Doubt& doubt) { return {doubt.kind, doubt.expectation, doubt.fault}; }

  std::string seed_of(const RunResult& run) const {
    return cell_.runs.size() > 1 ? fmt::format(" (seed {})", run.seed) : "";
  }

  bool is_waived(Metric metric) const {
    return std::ranges::any_of(expectations_, [metric](const Expectation& each) {
      return each.metric == metric && claims_nothing(each);
    });
  }

  void take(Doubt doubt, const RunResult& run) {
    if (++counts_[key_of(doubt)] > 1) return;
    if (!adds_up(doubt) && doubt.kind != DoubtKind::missing_probe) doubt.text += seed_of(run);
    cell_.doubts.push_back(std::move(doubt));
  }

  // A plan of the catalogue may have faults that matter only in some clusters, and it may end as
  // soon as writes resume. But without a loss, it answers only if it has done something.
  void apply_terms_of_entry() {
    std::vector<Doubt>& doubts = cell_.doubts;
    const auto unfelt = std::ranges::count_if(doubts, [this](const Doubt& doubt) {
      return doubt.kind == DoubtKind::fault_unfelt && breaking_.contains(doubt.fault);
    });
    for (Doubt& doubt : doubts) {
      if (lost_ || !breaking_.contains(doubt.fault)) continue;
      doubt.decisive = doubt.decisive || doubt.kind == DoubtKind::fault_missed ||
                       (doubt.kind == DoubtKind::fault_unfelt && unfelt == std::ssize(breaking_));
    }
    std::erase_if(doubts, [](const Doubt& doubt) { return doubt.fault >= 0 && !doubt.decisive; });
  }

  CellResult& cell_;
  const std::vector<Expectation>& expectations_;
  Verdict verdict_ = Verdict::pass;
  std::int64_t runs_ = 0;  // Those with figures.
  bool lost_ = false;
  std::set<std::int32_t> breaking_;     // The indexes of the faults that break something.
  std::map<Key, std::int64_t> counts_;  // The runs that have each doubt.
  std::map<std::pair<std::string, std::string>, Account> accounts_;
};

}  // namespace

void judge_cell(CellResult& cell, const std::vector<Expectation>& of_the_cell,
                const CellTerms& terms) {
  CellTally tally(cell, of_the_cell);
  std::vector<AnswerTally> answers;
  for (const Expectation& expectation : of_the_cell) {
    if (!expectation.allowance) answers.emplace_back(expectation);
  }
  for (const RunResult& run : cell.runs) {
    tally.take(run);
    for (AnswerTally& answer : answers) answer.take(run);
  }
  cell.verdict = tally.finish(terms);
  cell.expectations.clear();
  for (AnswerTally& answer : answers) {
    const ExpectationResult& result =
        cell.expectations.emplace_back(answer.finish(std::ssize(cell.runs), cell.doubts));
    if (result.evaluated() && !result.holds)
      cell.verdict = worst(cell.verdict, definition_of(result.expectation.metric).if_false);
  }
  if (std::ranges::any_of(cell.doubts, &Doubt::decisive))
    cell.verdict = worst(cell.verdict, Verdict::inconclusive);
}

}  // namespace drydock::reports
