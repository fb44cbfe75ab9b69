#include "reports/render/answer.hpp"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "reports/diagnosis/diagnosis.hpp"
#include "reports/loss/explain.hpp"
#include "reports/record/numbers.hpp"
#include "reports/render/advice_words.hpp"
#include "reports/verdict/judgement.hpp"
#include "reports/verdict/summary.hpp"
#include "reports/waits/waits.hpp"

namespace drydock::reports {
namespace {

// Cells with the same changes: one configuration under all faults.
struct Configuration {
  std::map<std::string, std::string> changes;
  std::vector<const CellResult*> cells;

  CellSummary total() const {
    CellSummary sum;
    for (const CellResult* cell : cells) {
      const CellSummary one = summarise(*cell);
      sum.runs += one.runs;
      sum.acked += one.acked;
      sum.acked_unread += one.acked_unread;
      sum.unread_runs += one.unread_runs;
      sum.open_runs += one.open_runs;
      sum.lost += one.lost;
      sum.corrupt += one.corrupt;
      sum.phantoms += one.phantoms;
      sum.order_violations += one.order_violations;
      sum.deliveries.skipped += one.deliveries.skipped;
      sum.deliveries.effects.missing += one.deliveries.effects.missing;
      sum.deliveries.effects.twice += one.deliveries.effects.twice;
      sum.ownership.stale_reads += one.ownership.stale_reads;
      sum.ownership.foreign_writes += one.ownership.foreign_writes;
      sum.runs_with_loss += one.runs_with_loss;
      sum.harness_runs += one.harness_runs;
    }
    return sum;
  }
};

// The user's own first, then the others in the order of the cells.
std::vector<Configuration> configurations_of(const DrillResult& result) {
  std::vector<Configuration> configurations(1);
  for (const CellResult& cell : result.cells) {
    const auto same =
        std::find_if(configurations.begin(), configurations.end(),
                     [&](const Configuration& other) { return other.changes == cell.changes; });
    if (same != configurations.end()) {
      same->cells.push_back(&cell);
    } else {
      configurations.push_back({cell.changes, {&cell}});
    }
  }
  return configurations;
}

// "host.power-loss", or the kinds of several. A run that was cut short knows of none.
std::string fault_of(const CellResult& cell) {
  std::string kinds;
  const auto told =
      std::ranges::find_if(cell.runs, [](const RunResult& run) { return !run.faults.empty(); });
  if (told == cell.runs.end()) {
    const auto named = cell.id.find("fault");
    return named == cell.id.end() ? "no fault" : "fault " + named->second;
  }
  for (const FaultFact& fault : told->faults) {
    if (fault.breaks) kinds += (kinds.empty() ? "" : " and ") + fault.what();
  }
  return kinds.empty() ? "no fault" : kinds;
}

// The values of the axes in which the cells of a configuration differ: "fault=lie".
std::string text_of_differences(const Configuration& configuration, const CellResult& cell) {
  CellId differing;
  for (const auto& [key, value] : cell.id) {
    const bool differs = std::ranges::any_of(configuration.cells, [&](const CellResult* other) {
      const auto found = other->id.find(key);
      return found == other->id.end() || found->second != value;
    });
    if (differs) differing[key] = value;
  }
  return text_of(differing);
}

// A cell by its faults, and if others have the same ones by its values, too.
std::string label_of(const Configuration& configuration, const CellResult& cell) {
  const std::string fault = fault_of(cell);
  const auto same = std::ranges::count_if(
      configuration.cells, [&](const CellResult* other) { return fault_of(*other) == fault; });
  if (same == 1) return fault;
  return fault + " (" + text_of_differences(configuration, cell) + ")";
}

// Runs that say nothing of losses: cut short, never hit by a fault, or without a judge.
std::int64_t without_answer(const CellSummary& s) { return s.harness_runs + s.open_runs; }
bool no_answer(const CellSummary& s) { return s.runs == s.open_runs; }
std::string gave_no_answer(const CellSummary& s) {
  const std::string text = counted(without_answer(s), "run") + " gave no answer";
  if (s.unread_runs == 0) return text;
  return text + ": of " + counted(s.acked_unread, "acknowledged message") +
         " nobody could read what is left";
}

std::string joined(const std::vector<std::string>& parts, const char* between) {
  std::string text;
  for (const std::string& part : parts) {
    if (!text.empty()) text += between;
    text += part;
  }
  return text;
}

// How long writes stopped. What a fault does only later (a hang that is felt at the next commit of
// a journal) is in rto.client alone: sends still succeed right behind the fault.
struct Outage {
  explicit Outage(const CellSummary& s)
      : of_client(s.rto_client.median > s.rto_fault.median),
        median_ns(of_client ? s.rto_client.median : s.rto_fault.median),
        runs_without_end(std::max(s.rto_fault_never, s.rto_client_never)) {}
  bool of_client;
  std::int64_t median_ns;
  std::int64_t runs_without_end;

  std::string median_text() const {
    return duration_text(median_ns) + (of_client ? " (rto.client, median)" : " (median)");
  }
};

std::string outage_of(const CellSummary& s) {
  if (s.runs == 0) return "no run gave an answer";
  if (s.runs_with_fault() == 0) return "no fault took effect";
  if (s.rto_unseen == s.runs_with_fault()) return "no sends were left to measure the outage";
  const Outage outage(s);
  std::string text = "writes never resumed";
  if (outage.runs_without_end < s.runs_with_fault()) {
    text = "writes down for " + outage.median_text();
    if (outage.runs_without_end > 0) {
      text += ", in " + counted(outage.runs_without_end, "run") + " they never resumed";
    }
  }
  if (s.runs_without_fault == 0) return text;
  return text + ", in " + counted(s.runs_without_fault, "run") + " no fault took effect";
}

// What else the checkers counted; empty if all of it is 0.
std::string besides(const CellSummary& s) {
  const std::pair<std::int64_t, const char*> counts[] = {
      {s.unknown_stored, "stored after a send with an unknown outcome"},
      {s.unknown_absent, "not stored after a send with an unknown outcome"},
      {s.failed_stored, "refused but stored"},
      {s.expired, "deleted with old files"},
      {s.deleted_with_topic, "deleted with their topic"},
      {s.duplicates, "duplicates"},
      {s.order_violations, "out of order"},
      {s.corrupt, "corrupt"},
      {s.phantoms, "that nobody sent"},
      {s.index_missed, "missing from the index"},
      {s.index_endless, "in an endless index chain"},
      {s.deliveries.skipped, "skipped by a consumer"},
      {s.deliveries.out_of_order, "delivered out of order"},
      {s.deliveries.effects.missing, "consumed without effect"},
      {s.deliveries.effects.twice, "carried out twice"},
      {s.ownership.stale_reads, "blocks read stale"},
      {s.ownership.foreign_writes, "blocks written by a host that was not the owner"}};
  std::string text;
  for (const auto& [count, what] : counts) {
    if (count > 0) text += (text.empty() ? "; also: " : ", ") + count_text(count) + " " + what;
  }
  return text;
}

std::string loss_text(const CellResult& cell) {
  const CellSummary s = summarise(cell);
  if (no_answer(s)) {
    return ": not known: " + gave_no_answer(s) + (s.unread_runs > 0 ? "; " + outage_of(s) : "");
  }
  std::string outage = outage_of(s) + besides(s);
  if (without_answer(s) > 0) outage += "; " + gave_no_answer(s);
  if (s.acked == 0) return ": nothing was acknowledged; " + outage;
  return ": " + count_text(s.lost) + " of " + counted(s.acked_read(), "acknowledged message") +
         ", in " + std::to_string(s.runs_with_loss) + " of " +
         counted(s.runs - s.unread_runs, "run") + "; " + outage;
}

// Sentences that begin with their faults: those that say the same of several say it once.
class Sentences {
 public:
  void add(const std::string& fault, const std::string& text) {
    const auto same = std::find_if(sentences_.begin(), sentences_.end(),
                                   [&](const Sentence& other) { return other.text == text; });
    if (same == sentences_.end()) return sentences_.push_back({{fault}, text});
    same->faults.push_back(fault);
  }
  std::string text() const {
    std::vector<std::string> parts;
    for (const Sentence& one : sentences_) {
      const bool each = one.faults.size() > 1 && one.text.starts_with(' ');  // A verb follows.
      parts.push_back((each ? "each of " : "") + joined(one.faults, ", ") + one.text);
    }
    return joined(parts, ". ");
  }
  bool empty() const { return sentences_.empty(); }

 private:
  struct Sentence {
    std::vector<std::string> faults;
    std::string text;
  };
  std::vector<Sentence> sentences_;
};

std::string losses(const Configuration& configuration) {
  Sentences sentences;
  for (const CellResult* cell : configuration.cells) {
    sentences.add(label_of(configuration, *cell), loss_text(*cell));
  }
  return sentences.text();
}

// One cell alone needs no name; a sentence that begins with its fault has got it.
void add_reason(const Configuration& configuration, const CellResult& cell, const std::string& text,
                Sentences& sentences) {
  const std::string fault = fault_of(cell);
  const std::string label = label_of(configuration, cell);
  const bool told = fault == label && text.starts_with("there was no fault");
  if (text.starts_with(fault)) {
    sentences.add(label, text.substr(fault.size()));
  } else if (told || configuration.cells.size() == 1) {
    sentences.add("", text);
  } else {
    sentences.add(label, ": " + text);
  }
}

std::string reasons(const Configuration& configuration) {
  Sentences sentences;
  // What was lost first: that is the question.
  for (const bool with_loss : {true, false}) {
    for (const CellResult* cell : configuration.cells) {
      const LossMechanism mechanism = mechanism_of(cell->runs);
      if (no_answer(summarise(*cell)) && mechanism.unread_runs == 0) continue;
      if ((mechanism.lost > 0) != with_loss) continue;
      std::string text = explain(mechanism);
      for (const std::string& besides :
           {describe_longest(cell->runs), describe_oom_kills(cell->runs),
            describe_refused_opens(cell->runs)}) {
        if (!besides.empty()) text += "; " + besides;
      }
      add_reason(configuration, *cell, text, sentences);
    }
  }
  return sentences.empty() ? "not known" : sentences.text();
}

// What is wrong besides losses.
std::int64_t other_damage(const CellSummary& s) {
  return s.corrupt + s.phantoms + s.order_violations + s.deliveries.skipped +
         s.deliveries.effects.missing + s.deliveries.effects.twice + s.ownership.stale_reads +
         s.ownership.foreign_writes;
}

// The adviser's change, or why there is none.
std::string change(const DrillResult& result, const CellSummary& own) {
  if (result.advice) return best_fix_in_words(*result.advice);
  if (own.lost > 0) return "not searched; drydock why does that";
  if (without_answer(own) > 0) return "not known: with your settings " + gave_no_answer(own);
  if (other_damage(own) > 0)
    return "nothing that was acknowledged is lost, but see what else is wrong";
  if (own.acked == 0) return "your settings acknowledged nothing";
  const Judgement judgement = judge(result);
  if (judgement.status == Status::pass && !judgement.qualified()) return "no change is needed";
  return "none was tried, because no run shows a lost message; see the verdict";
}

std::string certainty(const Configuration& own, const std::vector<Configuration>& all) {
  std::int64_t fewest = -1;
  std::int64_t open = 0;
  for (const Configuration& configuration : all) {
    for (const CellResult* cell : configuration.cells) {
      const CellSummary s = summarise(*cell);
      open += without_answer(s);
      const std::int64_t conclusive = s.runs - s.open_runs;
      if (s.acked_read() > 0 && s.lost == 0 && (fewest < 0 || conclusive < fewest))
        fewest = conclusive;
    }
  }
  const std::size_t seeds = own.cells.empty() ? 0 : own.cells.front()->runs.size();
  std::string text = counted(static_cast<std::int64_t>(seeds), "seed") + " per cell";
  if (fewest >= 0) text += "; where nothing was lost: " + honest_zero(fewest);
  if (open > 0) text += "; " + counted(open, "run") + " gave no answer";
  return text;
}

}  // namespace

std::string honest_zero(std::int64_t runs) {
  return "no loss in " + counted(runs, "run") +
         (runs < 100 ? " (use --seed 1..100 for more confidence)"
                     : " with these faults, which is not a probability in production");
}

Answer answer_of(const DrillResult& result) {
  const std::vector<Configuration> configurations = configurations_of(result);
  const Configuration& own = configurations.front();
  Answer answer;
  answer.promised = joined(result.facts.promises, "; ");
  answer.lost = own.cells.empty()
                    ? "no cell of this drill has your settings; run without a scenario to test them"
                    : losses(own);
  answer.why = own.cells.empty() ? "-" : reasons(own);
  answer.change = own.cells.empty() ? "-" : change(result, own.total());
  if (result.advice && !result.advice->needed_faults.empty())
    answer.why +=
        ". " + result.advice->needed_faults.substr(0, result.advice->needed_faults.size() - 1);
  std::vector<std::string> remedies;
  bool needed = false;
  for (const CellDiagnosis& found : diagnose(result)) {
    if (!found.diagnosis.notable &&
        !result.remedies.contains(std::string(name_of(found.diagnosis.symptom))))
      continue;
    needed = needed || found.diagnosis.notable;
    const auto proved = result.causes.find(std::string(name_of(found.diagnosis.symptom)));
    answer.why += "; " + (proved == result.causes.end() ? found.diagnosis.text : proved->second);
    const std::string remedy = remedy_of(result, found.diagnosis);
    if (!remedy.empty() && std::ranges::count(remedies, remedy) == 0) remedies.push_back(remedy);
  }
  if (!remedies.empty()) {
    if (own.total().lost > 0 || !needed) {
      remedies.insert(remedies.begin(), answer.change + (answer.change.ends_with('.') ? "" : ".") +
                                            (needed ? "" : " To go further:"));
    }
    answer.change = joined(remedies, " ");
  }
  if (result.study && result.advice) answer.change = best_fix_in_words(*result.advice);
  answer.sure = (result.facts.world == "linux"      ? "on Linux, "
                 : result.facts.world == "rocketmq" ? "on real RocketMQ, "
                 : result.facts.jars                ? "RocketMQ's jars on simulated machines, "
                                                    : "simulated, ") +
                certainty(own.cells.empty() ? configurations.back() : own, configurations);
  return answer;
}

}  // namespace drydock::reports
