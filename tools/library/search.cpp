#include "tools/library/search.hpp"

#include <fmt/format.h>

#include "scenarios/src/explore/moves.hpp"
#include "scenarios/src/explore/shrink.hpp"
#include "sim/traced/call_log.hpp"
#include "tools/library/plan_generator.hpp"
#include "tools/library/test_run.hpp"
#include "tools/library/thread_state.hpp"

namespace drydock {
namespace library {
namespace {

using SharedRecord = std::shared_ptr<const RunRecord>;

// A search repeats one run in this many, besides its first runs and a failure.
constexpr std::uint64_t kRepeatEvery = 16;

// Describes the first system call in which two runs differ, or returns an empty text. If the first
// run has no log, a third one takes its place.
std::string different_call(const SimTest& test, const RunRecord& first, const RunRecord& second) {
  if (!second.ran_commands) return "";
  if (first.calls != nullptr) return first.calls->first_difference(*second.calls);
  const std::string text = second.calls->first_difference(*run_test(test, first.plan, 2)->calls);
  return text.empty() ? "" : "between the second run and a third one, " + text;
}

// Returns a second run of the same plan, whose verdict says if it differs from the first.
SharedRecord repeated(const SimTest& test, const SharedRecord& first) {
  if (first->abandoned) return first;
  std::shared_ptr<RunRecord> second = run_test(test, first->plan, 1);
  if (second->abandoned) return first->failed() ? first : second;
  if (std::optional<std::string> difference = first_difference(*first, *second)) {
    second->verdict = SimVerdict::not_deterministic;
    second->message = std::move(*difference);
    if (std::string call = different_call(test, *first, *second); !call.empty()) {
      call.pop_back();
      second->message += "\nIn the commands, " + call;
    }
  }
  second->calls.reset();
  return second;
}

scenarios::Trial as_trial(faults::Plan faults, std::uint64_t seed) {
  return {scenarios::ScenarioText(), std::move(faults), seed};
}

SharedRecord shrunk(const SimTest& test, const SharedRecord& failure, std::int64_t runs) {
  SharedRecord latest = failure;  // The latest run with the same failure.
  SharedRecord best = failure;
  scenarios::ShrinkMeans means;
  means.run = [&](const scenarios::Trial& trial) {
    const SharedRecord run = run_test(test, plan_of(trial.seed, trial.plan));
    if (run->signature == failure->signature) latest = run;
    scenarios::Outcome outcome{
        .verdict = run->failed() ? reports::Verdict::safety : reports::Verdict::pass,
        .signature = run->signature,
        .fingerprint = run->fingerprint};
    for (const reports::FaultFact& fault : run->fault_facts)
      outcome.faults_began_ns.push_back(fault.began_ns);
    return outcome;
  };
  means.survey = [&](const scenarios::Trial& trial) -> std::optional<faults::Suspensions> {
    if (!faults_of(plan_of(trial.seed, trial.plan), failure->topology)) return std::nullopt;
    return faults::Suspensions();
  };
  means.may_go_on = [&runs] { return runs-- > 0; };
  means.stepped = [&](const scenarios::Trial&, const scenarios::Outcome&) { best = latest; };
  scenarios::shrink(as_trial(failure->faults, failure->plan.seed), means);
  return repeated(test, best);
}

// What the runs of a search have tested.
class Tally {
 public:
  Tally(const SearchOptions& options, SearchReport& report) : report_(report) {
    for (const std::string& kind : options.faults) report_.faults[kind] = 0;
  }

  void add(const RunRecord& run) {
    for (const auto& [what, held] : run.sometimes) sometimes_[what] |= held;
    for (const auto& [point, count] : run.crash_points) report_.crash_points[point.second] += 0;
    checked_ |= run.checked;
    // A fault counts only if the test could have noticed its damage.
    if (run.unfinished || !run.checked) {
      if (run.unfinished) why_unchecked_ = run.message;
      return;
    }
    for (std::size_t i = 0; i < run.fault_facts.size(); ++i) {
      if (run.fault_facts[i].began_ns < 0) continue;
      ++report_.faults[run.fault_facts[i].kind];
      if (const auto* const at = std::get_if<faults::AtCrashPoint>(&run.faults.faults[i].when))
        ++report_.crash_points[at->own_name.text()];
    }
  }

  // Returns why the runs do not justify a pass, or an empty string.
  std::string doubt() const {
    if (!why_unchecked_.empty()) return why_unchecked_;
    if (!checked_) return kCheckedNothing;
    const std::string remedy = " took effect; add runs, or hosts and programs that it can hit";
    if (report_.faults.empty()) return "no fault" + remedy;
    for (const auto& [kind, count] : report_.faults) {
      if (count == 0) return fmt::format("no {}{}", kind, remedy);
    }
    for (const auto& [what, held] : sometimes_) {
      if (!held) return "sometimes() never held: " + what;
    }
    return "";
  }

 private:
  SearchReport& report_;
  std::map<std::string, bool> sometimes_;
  bool checked_ = false;
  std::string why_unchecked_;
};

}  // namespace
}  // namespace library

RunReport replay(const SimTest& test, const FaultPlan& plan) {
  library::check_can_run("replay", test);
  return RunReport(library::repeated(test, library::run_test(test, plan, 0)));
}

SearchReport explore(const SimTest& test, const SearchOptions& options) {
  if (options.runs < 1) library::misuse("explore: runs must be at least 1");
  if (options.shrink_runs < 0) library::misuse("explore: shrink_runs must be at least 0");
  const library::PlanGenerator plans("explore", test, options);
  SearchReport report;
  library::Tally tally(options, report);
  const auto fails = [&](library::SharedRecord run, bool repeat) {
    report.seed = run->plan.seed;
    if (repeat || run->failed()) run = library::repeated(test, run);
    if (!run->failed() && !run->abandoned) return false;
    if (run->verdict == SimVerdict::fail) run = library::shrunk(test, run, options.shrink_runs);
    report.verdict = run->verdict;
    report.message = run->message;
    report.failure = RunReport(run);
    return true;
  };
  for (std::uint64_t seed = options.first_seed; report.runs < options.runs; ++seed) {
    const bool known = seed < plans.first_runs().size();
    const library::SharedRecord run =
        known ? plans.first_runs()[seed] : library::run_test(test, plans.of_seed(seed));
    tally.add(*run);
    if (fails(run, report.runs++ % library::kRepeatEvery == 0 || known)) return report;
    for (const auto& plan : {plans.follow_up(*run), plans.crash_at_file_call(*run)}) {
      if (!plan) continue;
      const library::SharedRecord further = library::run_test(test, *plan);
      tally.add(*further);
      if (fails(further, false)) return report;
    }
  }
  // A failure that the generator has seen counts, even if its seed was not asked for.
  for (const library::SharedRecord& run : plans.first_runs()) {
    if ((run->failed() || run->abandoned) && fails(run, true)) return report;
  }
  report.message = tally.doubt();
  if (!report.message.empty()) return report;
  report.verdict = SimVerdict::pass;
  report.message = "no check failed";
  return report;
}

void library::refuse_inconclusive(const std::string& call, const SimTest& test,
                                  SearchOptions options) {
  options.shrink_runs = 0;
  const std::int64_t most = options.runs;
  for (std::int64_t runs = 4;; runs *= 8) {
    options.runs = std::min(runs, most);
    const SearchReport report = explore(test, options);
    if (report.verdict != SimVerdict::inconclusive) return;
    if (runs >= most || report.failure)
      misuse(fmt::format("{}: {} runs prove nothing: {}", call, most, report.message));
  }
}

FaultPlans::FaultPlans(const SimTest& test, const SearchOptions& options)
    : generator_(std::make_shared<library::PlanGenerator>("FaultPlans", test, options)) {}

FaultPlan FaultPlans::of_seed(std::uint64_t seed) const { return generator_->of_seed(seed); }

std::vector<FaultPlan> FaultPlans::simpler_than(const FaultPlan& plan) const {
  const auto faults = library::faults_of(plan, generator_->topology());
  if (!faults) library::misuse(faults.error());
  std::vector<FaultPlan> plans;
  for (const auto moves : {scenarios::with_fewer_faults, scenarios::with_plainer_faults}) {
    for (const scenarios::Trial& trial : moves(library::as_trial(*faults, plan.seed))) {
      FaultPlan simpler = library::plan_of(plan.seed, trial.plan);
      if (library::faults_of(simpler, generator_->topology())) plans.push_back(std::move(simpler));
    }
  }
  return plans;
}

}  // namespace drydock
