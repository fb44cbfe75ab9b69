#include "reports/verdict/run_verdict.hpp"

#include <algorithm>

#include "reports/diagnosis/blame.hpp"
#include "reports/expect/check_metrics.hpp"
#include "reports/expect/expect.hpp"
#include "reports/facts/assertions.hpp"
#include "reports/facts/checks.hpp"
#include "reports/record/numbers.hpp"
#include "reports/verdict/damage.hpp"
#include "reports/verdict/expectation_doubts.hpp"
#include "reports/verdict/fault_doubts.hpp"
#include "reports/verdict/status.hpp"

namespace drydock::reports {
namespace {

// Writes findings into a run. The worst one, and among equals the first, names the verdict.
class RunJudge {
 public:
  RunJudge(RunResult& run, const std::vector<Expectation>& expectations, Demands demands)
      : run_(run), expectations_(expectations), demands_(demands) {}

  void judge(const std::optional<Stall>& stall) {
    run_.verdict = Verdict::pass;
    run_.signature.clear();
    run_.findings.clear();
    run_.failed_checks.clear();
    // Only the run itself knows which of its clients took no part.
    std::erase_if(run_.doubts, [](const Doubt& each) { return each.kind != DoubtKind::unreached; });
    if (!run_.divergence.empty()) {
      fail(Verdict::harness, "nondeterminism",
           "nondeterminism: " + run_.divergence.substr(0, run_.divergence.find('\n')));
    }
    if (run_.application) judge_checks(*run_.application);
    for (const Damage& damage : damage_of(run_, expectations_))
      fail(Verdict::safety, damage.checker, damage.text);
    find_failed_first_starts();
    if (run_.application) judge_application(*run_.application);
    for (const UpgradeStep& step : run_.steps) judge_step(step);
    find_unfinished_work();
    if (find_fault_doubts()) {
      find_stalls(stall);
      answer_expectations();
    }
    const LossReport& loss = run_.loss;
    if (loss.acked == 0 && loss.failed + loss.unknown_stored + loss.unknown_absent > 0 &&
        !expects_failed_start() && !expects(Metric::send_acked, 0) &&
        (run_.has_own_load() || run_.health.sends_failed() > 0))
      fail(Verdict::liveness, "no-ack", "no send succeeded");
    if (!loss.read) doubt_unread_store();
    // A signature that names one expectation means that the run answers the others.
    for (auto& [checker, open] : open_) doubt(checker, std::move(open));
    if (!note_.empty()) run_.note = run_.note.empty() ? note_ : note_ + " (" + run_.note + ")";
  }

 private:
  void name_verdict(Verdict verdict, std::string_view checker, const std::string& text) {
    if (worst(verdict, run_.verdict) == run_.verdict) return;
    run_.verdict = verdict;
    run_.signature = std::string(name_of(verdict)) + "/" + std::string(checker);
    note_ = text;
  }

  void fail(Verdict verdict, std::string_view checker, const std::string& text) {
    // A guarantee and an --expect can state the same condition.
    if (std::ranges::count(run_.findings, text) > 0) return name_verdict(verdict, checker, text);
    run_.findings.push_back(text);
    run_.failed_checks.emplace_back(checker);
    name_verdict(verdict, checker, text);
  }

  void doubt(std::string_view checker, Doubt found) {
    if (found.decisive) name_verdict(Verdict::inconclusive, checker, found.text);
    run_.doubts.push_back(std::move(found));
  }

  // Returns true if an expectation about the metric holds for this value.
  bool expects(Metric metric, MetricValue value) const {
    return std::ranges::any_of(expectations_, [&](const Expectation& each) {
      return each.metric == metric && holds_for(each, value);
    });
  }

  bool expects_failed_start() const {
    return std::ranges::any_of(expectations_, [](const Expectation& each) {
      return each.metric == Metric::failed_starts && !holds_for(each, 0);
    });
  }

  void doubt_unread_store() {
    const bool failed_start = run_.health.first(TroubleKind::failed_start) != nullptr;
    doubt("store-unread",
          {DoubtKind::store_unread, "the store could not be read back",
           failed_start ? "A broker failed to start; if the drill means that, expect failed_starts."
           : !unelected_broker(run_).empty()
               ? "No broker of the SyncStateSet is left, so waiting longer does not help."
               : "Lengthen phases/heal until every group has a master that serves.",
           !expects_failed_start() && run_.is_judged_by_sends()});
    if (!run_.note.empty()) run_.doubts.back().text += " (" + run_.note + ")";
  }

  // For Drydock's own broker, the loader reports what prevents a start. RocketMQ's can fail for any
  // reason, and the faults then meet another cluster than the drill describes.
  void find_failed_first_starts() {
    if (run_.platform.empty() || expects_failed_start()) return;
    for (const Trouble& trouble : run_.health.troubles) {
      const auto came_before = [&trouble](const FaultFact& fault) {
        return fault.began_ns >= 0 && fault.began_ns <= trouble.first_ns;
      };
      if (trouble.kind == TroubleKind::failed_start &&
          std::ranges::none_of(run_.faults, came_before))
        fail(Verdict::liveness, "failed-start", trouble.broker + ": " + trouble.detail);
    }
  }

  void judge_checks(const ApplicationReport& application) {
    for (const CheckReport& report : application.checks) {
      const FactCheck& check = report.check;
      if (!report.answered || report.failed == 0 || allow(expectations_, metric_of(check.kind)))
        continue;
      const std::string_view kind = kCheckKindNames.at(static_cast<std::size_t>(check.kind));
      fail(Verdict::safety, std::string(kind) + "-" + check.fact, failure_text(report));
    }
    for (const AssertionReport& assertion : application.assertions) {
      if (assertion.is_broken() && !allow(expectations_, Metric::check_assertions))
        fail(Verdict::safety, checker_name_of(assertion), failure_text(assertion));
    }
  }

  void judge_application(const ApplicationReport& application) {
    for (const std::string& stall : application.stalls) {
      if (!allow(expectations_, Metric::check_stalls))
        fail(Verdict::liveness, "application-stalled", stall);
    }
    for (const Doubt& each : application.doubts) doubt(name_of(each.kind), each);
  }

  void judge_step(const UpgradeStep& step) {
    const FaultFact& fault = run_.faults.at(step.fault);
    const std::string name = fault.what() + " on " + fault.target + ": ";
    if (expects_failed_start()) return;
    if (!step.error.empty()) return fail(Verdict::liveness, "upgrade-start", name + step.error);
    const auto has_other_fault_by = [this](std::int64_t end_ns) {
      for (std::int32_t i = 0; i < std::ssize(run_.faults); ++i) {
        const std::int64_t began_ns = run_.faults[i].began_ns;
        if (began_ns >= 0 && began_ns < end_ns &&
            std::ranges::count(run_.steps, i, &UpgradeStep::fault) == 0)
          return true;
      }
      return false;
    };
    if (step.timed_out && !has_other_fault_by(fault.ended_ns)) {
      fail(Verdict::liveness, "upgrade-recovery", name + step.obstacle);
    } else if (!step.obstacle.empty()) {
      doubt("upgrade-unfinished",
            {DoubtKind::incomplete, name + step.obstacle,
             step.timed_out ? "Another fault may be the cause; run the upgrade without it."
                            : "Lengthen phases/inject."});
    }
    if (step.unread == 0 || expects(Metric::undelivered, run_.deliveries.undelivered)) return;
    const std::string unread =
        name + "a consumer group never got " + counted(step.unread, "stored message");
    if (!has_other_fault_by(INT64_MAX)) return fail(Verdict::liveness, "upgrade-unread", unread);
    doubt("upgrade-unread", {DoubtKind::incomplete, unread, "Lengthen phases/heal."});
  }

  void find_unfinished_work() {
    const std::size_t pop_error = run_.note.find(kFailedPopNote);
    if (run_.deferred.undecided > 0 && pop_error != std::string::npos) {
      doubt("still-waiting",
            {DoubtKind::incomplete,
             "popped messages have not arrived, and " + run_.note.substr(pop_error),
             "Correct what the error names, or lengthen phases/settle if a fault has caused it."});
    } else if (run_.deferred.undecided > 0) {
      doubt("still-waiting", {DoubtKind::incomplete, "timed or popped messages have not arrived",
                              "With RocketMQ's jars, lengthen phases/settle."});
    }
    for (const TakeoverFacts& takeover : run_.takeovers) {
      if (takeover.completed) continue;
      doubt("takeover", {DoubtKind::no_takeover,
                         takeover.standby + " did not take over " + takeover.disk +
                             (takeover.failure.empty() ? "" : ": ") + takeover.failure,
                         "Check the standby's 'takeover', or lengthen phases/hold."});
    }
  }

  // Returns false if a fault that the drill demands has missed. The rest of the plan then says
  // nothing about the expectations.
  bool find_fault_doubts() {
    bool complete = true;
    for (std::size_t i = 0; i < run_.faults.size(); ++i) {
      std::optional<Doubt> found = doubt_of_fault(i, run_);
      if (!found) continue;
      found->decisive = found->kind == DoubtKind::fault_missed && demands_ == Demands::all;
      complete = complete && !found->decisive;
      doubt("fault-missed", std::move(*found));
    }
    return complete;
  }

  void find_stalls(const std::optional<Stall>& stall) {
    // A drill with the phase `repair` foresees this outage, so it is a risk.
    if (run_.health.first(TroubleKind::repair) != nullptr || !run_.is_judged_by_sends() ||
        !run_.has_sends())
      return;
    // The load of a program may have ended by itself.
    if (!run_.has_own_load() && run_.application &&
        std::ranges::any_of(run_.application->doubts, &Doubt::decisive))
      return;
    if (demands_ == Demands::safety || run_.all_sent || expects_failed_start() ||
        expects(Metric::rto, std::nullopt) || expects(Metric::rto_fault, std::nullopt))
      return;
    if (stall) {
      fail(Verdict::liveness, stall->manner + "-without-" + stall->missing,
           "the cluster was " + stall->manner + " after all faults had ended: " + stall->detail);
    }
    if (run_.fault_took_effect() && !run_.rto.fault_ns)
      fail(Verdict::liveness, "no-write", "no send succeeded after the fault");
  }

  void answer_expectations() {
    for (const Expectation& each : expectations_) {
      if (each.allowance) continue;
      if (std::optional<Doubt> found = doubt_of(each, run_, demands_)) {
        const std::string_view checker = found->kind == DoubtKind::missing_probe ? "not-checked"
                                         : found->kind == DoubtKind::fault_missed
                                             ? "fault-missed"
                                             : name_of(each.metric);
        open_.emplace_back(checker, std::move(*found));
      } else if (each.over == Over::every_run && (run_.loss.read || !is_of_store(each.metric)) &&
                 !holds_in(each, run_)) {
        fail(
            definition_of(each.metric).if_false, quantity_of(each),
            "expected " + text_of(each) + ", was " + value_text(each.metric, value_of(each, run_)));
      }
    }
  }

  RunResult& run_;
  const std::vector<Expectation>& expectations_;
  Demands demands_;
  std::string note_;
  std::vector<std::pair<std::string_view, Doubt>> open_;  // With their checkers.
};

}  // namespace

void judge_run(RunResult& run, const std::vector<Expectation>& of_its_cell, Demands demands,
               const std::optional<Stall>& stall) {
  if (run.verdict != Verdict::harness) RunJudge(run, of_its_cell, demands).judge(stall);
}

void give_up(RunResult& run, std::string why, std::string_view cause) {
  run.verdict = Verdict::harness;
  run.signature = "harness/" + std::string(cause);
  run.note = std::move(why);
  run.loss = {.read = false, .acked = run.loss.acked, .failed = run.loss.failed};
  run.order = OrderReport();
  run.deliveries = DeliveryReport();
  run.deferred = DeferredReport();
  run.accounts.clear();
}

void give_up_for_memory(RunResult& run, std::string why) {
  give_up(run, std::move(why));
  run.verdict = Verdict::inconclusive;
  run.signature = kOutOfMemory;
  run.doubts = {{DoubtKind::out_of_memory, run.note}};
}

void give_up_unsimulated(RunResult& run, std::string why) {
  give_up(run, std::move(why));
  run.verdict = Verdict::inconclusive;
  run.signature = kNotSimulated;
  run.doubts = {{DoubtKind::unsimulated, run.note}};
}

void give_up_for_program(RunResult& run, std::string why) {
  give_up(run, std::move(why));
  run.verdict = Verdict::inconclusive;
  run.signature = kProgramFailed;
  run.doubts = {{DoubtKind::program, run.note}};
}

}  // namespace drydock::reports
