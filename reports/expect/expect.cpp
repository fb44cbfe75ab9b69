#include "reports/expect/expect.hpp"

#include <algorithm>
#include <limits>

#include "reports/expect/measured.hpp"
#include "reports/record/numbers.hpp"

namespace drydock::reports {
namespace {

// The more telling verdict comes first; design, section 0: 3 before 1 before 4.
int severity(Verdict verdict) {
  switch (verdict) {
    case Verdict::harness: return 5;
    case Verdict::safety: return 4;
    case Verdict::liveness: return 3;
    case Verdict::slo: return 2;
    case Verdict::inconclusive: return 1;
    case Verdict::pass: break;
  }
  return 0;
}

// Keeps the worst verdict and, among equals, the first note.
class Findings {
 public:
  void add(Verdict verdict, std::string_view checker, std::string note) {
    if (severity(verdict) >= severity(Verdict::slo)) failures_.push_back(note);
    if (severity(verdict) <= severity(verdict_)) return;
    verdict_ = verdict;
    signature_ = std::string(name_of(verdict)) + "/" + std::string(checker);
    note_ = std::move(note);
  }
  Verdict verdict() const { return verdict_; }
  const std::string& note() const { return note_; }
  const std::string& signature() const { return signature_; }
  const std::vector<std::string>& failures() const { return failures_; }

 private:
  Verdict verdict_ = Verdict::pass;
  std::string note_;
  std::string signature_;
  std::vector<std::string> failures_;
};

// Whether the expectation can hold although the count is not 0.
bool allows_some(const Expectation& expectation) {
  switch (expectation.comparison) {
    case Comparison::greater:
    case Comparison::greater_equal: return true;
    case Comparison::equal:
    case Comparison::less_equal: return expectation.bound.value_or(0) > 0;
    case Comparison::less: return expectation.bound.value_or(0) > 1;
  }
  return false;
}

// Whether any of them speaks of that count and can hold although it is not 0.
bool allow(const std::vector<Expectation>& expectations, Metric count) {
  return std::ranges::any_of(expectations, [&](const Expectation& expectation) {
    return expectation.metric == count && allows_some(expectation);
  });
}

// An expectation about one group allows a loss in that group only.
bool allow_loss(const std::vector<Expectation>& expectations, const RunResult& run) {
  if (allow(expectations, Metric::acked_loss)) return true;
  const auto is_excused = [&expectations](const GroupReport& group) {
    return group.lost == 0 || std::ranges::any_of(expectations, [&group](const Expectation& each) {
             return each.metric == Metric::group_acked_loss && allows_some(each) &&
                    (each.process.empty() || each.process == group.name);
           });
  };
  return !run.groups.empty() && std::ranges::all_of(run.groups, is_excused);
}

// Whether the expectation says that no send succeeds again.
bool expects_no_end(const Expectation& expectation) {
  return (expectation.metric == Metric::rto_fault || expectation.metric == Metric::rto) &&
         !expectation.bound;
}

// Whether the expectation is about acknowledged sends, and zero satisfies it.
bool expects_no_ack(const Expectation& expectation) {
  return expectation.metric == Metric::send_acked && holds_for(expectation, 0);
}

bool expects_failed_start(const Expectation& expectation) {
  return expectation.metric == Metric::failed_starts && !holds_for(expectation, 0);
}

bool every_send_failed(const LossReport& loss) {
  return loss.acked == 0 && loss.failed + loss.unknown_stored + loss.unknown_absent > 0;
}

std::string corruption_note(const LossReport& loss) {
  std::string note = std::to_string(loss.corrupt) + " corrupt messages, ranges or queue entries";
  if (!loss.damage.empty()) note += ": " + loss.damage.front();
  return loss.corrupt > 1 ? note + ", ..." : note;
}

std::string loss_note(const LossReport& loss) {
  std::string note =
      counted(static_cast<std::int64_t>(loss.lost.size()), "acknowledged message") + " lost";
  const auto unread = std::ranges::find_if(
      loss.lost, [](const LostMessage& message) { return message.in_log_at >= 0; });
  if (unread == loss.lost.end()) return note;
  return note + ", " + std::to_string(loss.lost_in_log()) +
         " of them in the log but not in their queues: " + text_of_unread(*unread);
}

// What only a reader of the final store can find.
void find_damage_of_store(const RunResult& run, const std::vector<Expectation>& expectations,
                          Findings& findings) {
  const LossReport& loss = run.loss;
  const std::int64_t allowed = allow(expectations, Metric::torn_records) ? loss.torn : 0;
  if (loss.corrupt > allowed && !allow(expectations, Metric::corruption)) {
    findings.add(Verdict::safety, "corruption", corruption_note(loss));
  }
  if (loss.phantoms > 0) {
    findings.add(Verdict::safety, "phantom",
                 counted(loss.phantoms, "stored message") + " that no client sent");
  }
  if (!loss.lost.empty() && !allow_loss(expectations, run)) {
    findings.add(Verdict::safety, loss.lost_in_log() > 0 ? "not-in-queue" : "acked-loss",
                 loss_note(loss));
  }
  if (run.order.violations > 0 && !allow(expectations, Metric::order_violations)) {
    findings.add(
        Verdict::safety, "order",
        counted(run.order.violations, "message") + " stored after one that was sent later");
  }
  if (run.deliveries.skipped > 0 && !allow(expectations, Metric::delivery_skipped)) {
    findings.add(Verdict::safety, "delivery-skipped",
                 counted(run.deliveries.skipped, "message") + " skipped by a consumer");
  }
  const LedgerReport& effects = run.deliveries.effects;
  if (effects.missing > 0 && !allow(expectations, Metric::effects_missing)) {
    findings.add(Verdict::safety, "effect-missing",
                 counted(effects.missing, "order") + " consumed without effect");
  }
  if (effects.twice > 0 && !allow(expectations, Metric::effects_twice)) {
    findings.add(Verdict::safety, "effect-twice",
                 counted(effects.twice, "order") + " processed twice");
  }
}

// A group that cannot be read does not hide the loss of another one.
void find_loss_of_read_groups(const RunResult& run, const std::vector<Expectation>& expectations,
                              Findings& findings) {
  if (allow_loss(expectations, run)) return;
  for (const GroupReport& group : run.groups) {
    if (group.lost == 0) continue;
    findings.add(Verdict::safety, "acked-loss",
                 counted(group.lost, "acknowledged message") + " lost in " + group.name);
  }
}

// What a shared disk has seen itself.
void find_damage_of_ownership(const RunResult& run, const std::vector<Expectation>& expectations,
                              Findings& findings) {
  if (run.ownership.stale_reads > 0 && !allow(expectations, Metric::stale_reads)) {
    findings.add(
        Verdict::safety, "stale-read",
        counted(run.ownership.stale_reads, "block") + " read from a stale cache after a takeover");
  }
  if (run.ownership.foreign_writes > 0 && !allow(expectations, Metric::foreign_writes)) {
    findings.add(Verdict::safety, "foreign-write",
                 counted(run.ownership.foreign_writes, "block") +
                     " written by a host that did not own the disk, or from a stale cache");
  }
}

void find_damage_of_fencing(const RunResult& run, const std::vector<Expectation>& expectations,
                            Findings& findings) {
  const auto find = [&](Metric metric, std::string_view checker, const std::string& what) {
    const std::int64_t count = value_of({.metric = metric}, run).value_or(0);
    if (count == 0 || allow(expectations, metric)) return;
    findings.add(Verdict::safety, checker, what + ", " + counted(count, "time"));
  };
  find(Metric::dual_writers, "dual-writers", "both nodes ran the broker and could write");
  find(Metric::unfenced_takeovers, "unfenced-takeover", "a node took over without the reservation");
  find(Metric::interrupted_recoveries, "interrupted-recovery",
       "a node was preempted while it was still recovering");
  find(Metric::blind_renewals, "blind-renewal", "the lease was renewed while the data path hung");
  find(Metric::shared_epochs, "shared-epoch", "two brokers were masters in one epoch");
}

void find_damage_of_deferred(const RunResult& run, const std::vector<Expectation>& expectations,
                             Findings& findings) {
  const auto find = [&](Metric metric, std::string_view checker, const std::string& what) {
    const std::int64_t count = value_of({.metric = metric}, run).value_or(0);
    if (count == 0 || allow(expectations, metric)) return;
    findings.add(Verdict::safety, checker, counted(count, "message") + " " + what);
  };
  find(Metric::retry_lost, "retry-lost", "sent back by a consumer and never delivered again");
  find(Metric::delayed_early, "delayed-early", "delivered before the delay had passed");
  find(Metric::transaction_leaked, "transaction-leaked", "released without a commit");
  find(Metric::pop_lost, "pop-lost",
       "that the broker stopped offering to a pop consumer without an ACK");
  find(Metric::pop_early, "pop-early", "popped again before the invisible time had passed");
  if (run.deferred.undecided > 0) {
    findings.add(Verdict::inconclusive, "still-waiting",
                 "timed or popped messages have not arrived");
  }
}

void find_broken_properties(const RunResult& run, Findings& findings) {
  for (const RunProperty property : broken_properties(run)) {
    const std::string name(drydock::name_of(property));
    findings.add(Verdict::safety, name, "the property " + name + " did not always hold");
  }
}

std::string value_text(Metric metric, std::optional<std::int64_t> value) {
  if (!value) return "never";
  return is_time(metric) ? duration_text(*value) : std::to_string(*value);
}

void find_broken_expectations(const RunResult& run, const std::vector<Expectation>& expectations,
                              Findings& findings) {
  for (const Expectation& expectation : expectations) {
    if (expectation.allowance || (is_of_store(expectation.metric) && !run.loss.read)) continue;
    if (missing_probe(expectation, run)) continue;
    if (const std::string_view why = why_unmeasured(expectation, run); !why.empty()) {
      const std::string name(name_of(expectation.metric));
      findings.add(Verdict::inconclusive, name, name + ": " + std::string(why));
      continue;
    }
    if (expectation.over != Over::every_run) continue;
    const auto value = value_of(expectation, run);
    if (holds_in(expectation, run)) continue;
    if (is_outage(expectation.metric) && !run.fault_took_effect()) {
      findings.add(Verdict::inconclusive, "fault-missed",
                   std::string(name_of(expectation.metric)) + ": no fault took effect");
      continue;
    }
    const Verdict verdict = definition_of(expectation.metric).if_false;
    const std::string was = value_text(expectation.metric, value);
    findings.add(verdict, quantity_of(expectation),
                 "expected " + text_of(expectation) + ", was " + was);
  }
}

bool lost_whole_group(const RunResult& run) {
  return std::ranges::any_of(run.replicas, [&run](const ReplicaFacts& one) {
    return std::ranges::all_of(run.replicas, [&one](const ReplicaFacts& other) {
      return other.group != one.group || other.destroyed;
    });
  });
}

// Returns the first fault that had no effect, or null. If every copy of a group is destroyed, it
// does not matter that nothing was left to promote or to destroy.
const FaultFact* fault_without_effect(const RunResult& run) {
  for (const FaultFact& fault : run.faults) {
    const bool needs_survivor = !fault.breaks || fault.kind == "host.destroy";
    if (fault.began_ns < 0 && !(needs_survivor && lost_whole_group(run))) return &fault;
  }
  return nullptr;
}

// Call this last: the signature must mean that nothing else keeps the run from giving an answer.
void find_unchecked_expectations(const RunResult& run, const std::vector<Expectation>& expectations,
                                 Findings& findings) {
  for (const Expectation& expectation : expectations) {
    if (expectation.allowance) continue;
    if (const std::optional<Probe> probe = missing_probe(expectation, run)) {
      findings.add(Verdict::inconclusive, "not-checked",
                   quantity_of(expectation) + ": " + why_not_checked(*probe));
    }
  }
}

bool conclusive(const RunResult& run) {
  // A run that only lacks a probe still answers the expectations that do not need it.
  if (run.signature == "inconclusive/not-checked") return true;
  return run.verdict != Verdict::inconclusive && run.verdict != Verdict::harness;
}

bool answers(const RunResult& run, const Expectation& expectation) {
  return conclusive(run) && (run.loss.read || !is_of_store(expectation.metric));
}

// The quantile of values of which some never came; none if it is one of those.
std::optional<std::int64_t> quantile_of(const std::vector<std::optional<std::int64_t>>& values,
                                        std::int64_t percent) {
  constexpr std::int64_t kNever = std::numeric_limits<std::int64_t>::max();
  std::vector<std::int64_t> sample;
  for (const auto& value : values) sample.push_back(value.value_or(kNever));
  const std::int64_t found = quantile(std::move(sample), percent);
  if (found == kNever) return std::nullopt;
  return found;
}

// Whether an expectation that is not met asks for more than the runs have shown so far.
bool more_seeds_could_meet(const Expectation& expectation, std::int64_t total) {
  if (expectation.over == Over::every_run) return false;
  if (expectation.comparison == Comparison::equal) {
    return expectation.over == Over::total && total < expectation.bound.value_or(0);
  }
  return expectation.comparison == Comparison::greater ||
         expectation.comparison == Comparison::greater_equal;
}

ExpectationResult answer(const Expectation& expectation, const RunList& runs) {
  ExpectationResult result;
  result.expectation = expectation;
  std::int64_t total = 0;
  std::vector<std::optional<std::int64_t>> values;
  for (const RunResult& run : runs) {
    if (const std::optional<Probe> probe = missing_probe(expectation, run)) {
      result.missing_probe = probe;
      continue;
    }
    if (!answers(run, expectation)) continue;
    ++result.runs;
    const auto value = value_of(expectation, run);
    if (holds_in(expectation, run)) ++result.runs_for;
    total += value.value_or(0);
    values.push_back(value);
  }
  if (!result.evaluated()) return result;
  if (const auto percent = percent_of(expectation.over)) {
    result.holds = holds_for(expectation, quantile_of(values, *percent));
  } else if (expectation.over == Over::every_run) {
    result.holds = result.runs_for == result.runs;
  } else {
    result.holds = holds_for(expectation, total);
  }
  result.needs_more_seeds = !result.holds && std::ssize(runs) < expectation.seeds_of_drill &&
                            more_seeds_could_meet(expectation, total);
  return result;
}

}  // namespace

std::string measured_text(const Expectation& expectation, const RunList& runs) {
  std::int64_t total = 0;
  std::vector<std::optional<std::int64_t>> values;
  for (const RunResult& run : runs) {
    if (!answers(run, expectation)) continue;
    values.push_back(value_of(expectation, run));
    total += values.back().value_or(0);
  }
  const auto percent = percent_of(expectation.over);
  return value_text(expectation.metric, percent ? quantile_of(values, *percent) : total);
}

bool applies_to(const Expectation& expectation, const CellId& cell) {
  return std::all_of(expectation.cells.begin(), expectation.cells.end(), [&](const auto& wanted) {
    const auto found = cell.find(wanted.first);
    return found != cell.end() && found->second == wanted.second;
  });
}

bool holds_for(const Expectation& expectation, std::optional<std::int64_t> value) {
  if (!expectation.bound) return !value;
  if (!value) return false;
  switch (expectation.comparison) {
    case Comparison::equal: return *value == *expectation.bound;
    case Comparison::less_equal: return *value <= *expectation.bound;
    case Comparison::less: return *value < *expectation.bound;
    case Comparison::greater_equal: return *value >= *expectation.bound;
    case Comparison::greater: return *value > *expectation.bound;
  }
  return false;
}

bool holds_in(const Expectation& expectation, const RunResult& run) {
  if (is_outage(expectation.metric) && !run.fault_took_effect()) return false;
  if (missing_probe(expectation, run) || !why_unmeasured(expectation, run).empty()) return false;
  return holds_for(expectation, value_of(expectation, run));
}

std::optional<std::int64_t> value_of(const Expectation& expectation, const RunResult& run) {
  return definition_of(expectation.metric).value(run, expectation);
}

void judge_run(RunResult& run, const std::vector<Expectation>& of_its_cell, Demands demands,
               const std::optional<Stall>& stall) {
  if (run.verdict == Verdict::harness) return;
  Findings findings;
  if (!run.divergence.empty()) {
    const std::string first_line = run.divergence.substr(0, run.divergence.find('\n'));
    findings.add(Verdict::harness, "nondeterminism", "nondeterminism: " + first_line);
  }
  if (run.loss.read) {
    find_damage_of_store(run, of_its_cell, findings);
  } else {
    find_loss_of_read_groups(run, of_its_cell, findings);
  }
  find_damage_of_ownership(run, of_its_cell, findings);
  find_damage_of_fencing(run, of_its_cell, findings);
  find_damage_of_deferred(run, of_its_cell, findings);
  if (!allow(of_its_cell, Metric::properties_broken)) find_broken_properties(run, findings);
  for (const TakeoverFacts& takeover : run.takeovers) {
    if (takeover.completed) continue;
    findings.add(Verdict::inconclusive, "takeover",
                 takeover.standby + " did not take over " + takeover.disk +
                     (takeover.failure.empty() ? "" : ": ") + takeover.failure);
  }
  const bool stays_down = std::ranges::any_of(of_its_cell, expects_failed_start);
  const FaultFact* const idle = fault_without_effect(run);
  if (idle != nullptr && demands == Demands::all) {
    findings.add(Verdict::inconclusive, "fault-missed",
                 idle->kind + " on " + idle->target + " had no effect");
  } else {
    const bool ends = demands != Demands::safety && !run.all_sent && !stays_down &&
                      !std::ranges::any_of(of_its_cell, expects_no_end);
    if (stall && ends) {
      findings.add(
          Verdict::liveness, stall->manner + "-without-" + stall->missing,
          "the cluster was " + stall->manner + " after all faults had ended: " + stall->detail);
    }
    if (run.fault_took_effect() && !run.rto.fault_ns && ends) {
      findings.add(Verdict::liveness, "no-write", "no send succeeded after the fault");
    }
    find_broken_expectations(run, of_its_cell, findings);
  }
  if (every_send_failed(run.loss) && !stays_down &&
      !std::ranges::any_of(of_its_cell, expects_no_ack)) {
    findings.add(Verdict::liveness, "no-ack", "no send succeeded");
  }
  if (!run.loss.read && !stays_down)
    findings.add(Verdict::inconclusive, "store-unread", "the store could not be read back");
  find_unchecked_expectations(run, of_its_cell, findings);
  run.verdict = findings.verdict();
  run.signature = findings.signature();
  run.findings = findings.failures();
  if (!findings.note().empty()) {
    run.note = run.note.empty() ? findings.note() : findings.note() + " (" + run.note + ")";
  }
}

void give_up(RunResult& run, std::string why, std::string_view cause) {
  run.verdict = Verdict::harness;
  run.signature = "harness/" + std::string(cause);
  run.note = std::move(why);
  LossReport loss;
  loss.read = false;
  loss.acked = run.loss.acked;
  loss.failed = run.loss.failed;
  run.loss = std::move(loss);
  run.order = OrderReport();
  run.deliveries = DeliveryReport();
  run.deferred = DeferredReport();
}

void judge_cell(CellResult& cell, const std::vector<Expectation>& of_the_cell) {
  Verdict worst = Verdict::pass;
  const auto consider = [&](Verdict verdict) {
    if (severity(verdict) > severity(worst)) worst = verdict;
  };
  for (const RunResult& run : cell.runs) consider(run.verdict);
  cell.expectations.clear();
  for (const Expectation& expectation : of_the_cell) {
    if (expectation.allowance) continue;
    cell.expectations.push_back(answer(expectation, cell.runs));
    const ExpectationResult& result = cell.expectations.back();
    if (result.holds) continue;
    if (!result.evaluated()) {
      consider(Verdict::inconclusive);
    } else {
      consider(definition_of(expectation.metric).if_false);
    }
  }
  cell.verdict = worst;
}

int exit_status(const std::vector<CellResult>& cells) {
  int status = 0;
  // 3 before 1 before 4.
  const auto rank = [](int value) { return value == 3 ? 3 : value == 1 ? 2 : value == 4 ? 1 : 0; };
  for (const CellResult& cell : cells) {
    int own = 1;
    if (cell.verdict == Verdict::pass) own = 0;
    if (cell.verdict == Verdict::harness) own = 3;
    if (cell.verdict == Verdict::inconclusive) own = 4;
    if (rank(own) > rank(status)) status = own;
  }
  return status;
}

int exit_status(const DrillResult& result) {
  const int status = exit_status(result.cells);
  return status == 0 && !result.facts.unsimulated.empty() ? 4 : status;
}

}  // namespace drydock::reports
