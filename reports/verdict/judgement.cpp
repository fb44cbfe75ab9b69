#include "reports/verdict/judgement.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "reports/expect/expect.hpp"
#include "reports/facts/assertions.hpp"
#include "reports/record/conf_study.hpp"
#include "reports/record/numbers.hpp"
#include "reports/verdict/risks.hpp"
#include "reports/verdict/summary.hpp"

namespace drydock::reports {
namespace {

std::string clause_of(std::string sentence) {
  if (sentence.ends_with('.')) sentence.pop_back();
  return sentence;
}

std::optional<Doubt> doubt_of_assertions(const DrillResult& result) {
  OpenAssertions open;
  for (const CellResult& cell : result.cells) {
    if (!result.facts.has_checks && result.facts.has_own_load) break;
    for (const RunResult& run : cell.runs) {
      if (run.application) open.add(*run.application);
    }
  }
  return open.doubt();
}

// Equal doubts of several cells become one.
std::vector<Doubt> merged_doubts(const DrillResult& result) {
  std::vector<Doubt> all = result.facts.notes.doubts();
  all.insert(all.end(), result.doubts.begin(), result.doubts.end());
  const std::size_t general = all.size();
  for (const CellResult& cell : result.cells) {
    for (const Doubt& doubt : cell.doubts) {
      auto same = std::ranges::find_if(all, [&doubt](const Doubt& known) {
        return std::tie(known.kind, known.text, known.decisive) ==
               std::tie(doubt.kind, doubt.text, doubt.decisive);
      });
      if (same == all.end()) same = all.insert(same, doubt);
      const std::string id = text_of(cell.id);
      if (same >= all.begin() + static_cast<std::ptrdiff_t>(general) &&
          (same->cells.empty() || same->cells.back() != id))
        same->cells.push_back(id);
    }
  }
  if (const std::optional<Doubt> open = doubt_of_assertions(result)) all.push_back(*open);
  for (Doubt& doubt : all) {
    if (doubt.cells.size() == result.cells.size()) doubt.cells.clear();
    if (doubt.kind == DoubtKind::unmeasured && !doubt.cells.empty() && !result.study)
      doubt.remedy += " Or limit the expectation with 'cells'.";
  }
  std::ranges::stable_sort(all, {}, [](const Doubt& doubt) {
    return std::pair(!doubt.decisive, doubt.kind == DoubtKind::differs);
  });
  return all;
}

const char* harm_in_words(RiskKind kind) {
  switch (kind) {
    case RiskKind::loss: return "lose acked messages";
    case RiskKind::damaged_copy: return "lose acked messages at the next restart or switchover";
    case RiskKind::deleted_unread: return "delete unread messages";
    case RiskKind::broker_down: return "keep a broker from starting";
    case RiskKind::skipped: return "make a consumer skip messages";
    case RiskKind::torn: return "leave a torn or refused message in the log";
    default: return "stop writes for good";
  }
}

std::string catalogue_risk_text(const Risk& risk) {
  const char* const harm = harm_in_words(risk.kind);
  if (risk.kind == RiskKind::no_answer)
    return fmt::format("there is no answer for --faults {}", risk.name);
  if (risk.needs > 1 && risk.kind == RiskKind::stays_down)
    return fmt::format("writes can stop for good if {}", risk.condition);
  if (risk.needs > 1) return fmt::format("several faults must combine to {}", harm);
  return fmt::format("one fault can {}: {}", harm, risk.condition);
}

// Most plans end before consumers can catch up. A loss outweighs any other harm.
void add_risks_of_entry(const CellResult& cell, const StudiedFault& fault,
                        const std::vector<Risk>& catalogue, std::vector<RiskNote>& risks) {
  if (std::ranges::any_of(catalogue, [&fault](const Risk& risk) {
        return risk.cell == fault.cell && risk.kind != RiskKind::torn;
      }))
    return;
  for (const RiskNote& risk : cell.risks) {
    const bool has_row =
        is_found_by_cause(risk.kind) && std::ranges::count(catalogue, risk.kind, &Risk::kind) > 0;
    if (has_row || risk.kind == RiskKind::stays_down ||
        (risk.kind == RiskKind::undelivered && fault.tier != FaultTier::single))
      continue;
    risks.push_back(risk);
  }
}

std::vector<RiskNote> all_risks(const DrillResult& result) {
  std::vector<RiskNote> risks;
  const std::vector<Risk> catalogue = risks_of(result);
  for (const Risk& risk : catalogue) {
    risks.push_back({risk.kind, catalogue_risk_text(risk),
                     risk.cell.empty() ? "" : text_of(CellId{{"fault", risk.cell}})});
  }
  for (const std::string& known : result.facts.notes.in(NoteList::known_losses)) {
    // The cause of a catalogue risk can be this same sentence.
    if (std::ranges::none_of(catalogue, [&](const Risk& risk) { return risk.why.contains(known); }))
      risks.push_back({RiskKind::known_loss, clause_of(known)});
  }
  if (result.study) {
    for (const auto* const cells : {&result.cells, &result.study->ungated}) {
      for (const CellResult& cell : *cells)
        add_risks_of_entry(cell, result.study->fault_of(cell), catalogue, risks);
    }
  } else {
    for (const CellResult& cell : result.cells)
      risks.insert(risks.end(), cell.risks.begin(), cell.risks.end());
  }
  std::ranges::stable_sort(
      risks.begin() + std::ssize(catalogue), risks.end(), {},
      [](const RiskNote& risk) { return std::pair(risk.kind == RiskKind::known_loss, risk.kind); });
  return risks;
}

// Returns what qualifies a pass, or an empty string.
std::string first_objection(const DrillResult& result, const Judgement& judgement) {
  const std::vector<RiskNote>& risks = judgement.risks;
  if (!risks.empty() && risks.front().kind != RiskKind::known_loss)
    return text_of(risks.front(), result);
  const bool differs =
      !judgement.doubts.empty() && judgement.doubts.front().kind == DoubtKind::differs;
  if (!judgement.doubts.empty() && (!differs || risks.empty())) {
    const Doubt& doubt = judgement.doubts.front();
    return prefix_of_cell(result, doubt.cells.empty() ? "" : doubt.cells.front()) +
           objection_of(doubt);
  }
  if (risks.empty()) return "";
  const std::string known = result.study || !result.facts.release_changes.empty()
                                ? "there is a known loss"
                                : "this release has a known loss in this mode";
  return known + (differs ? ". The runs also differ from your setup" : "");
}

// The basic faults of the main job, which the answer calls the common ones.
struct CommonFaults {
  std::size_t tried = 0;            // It is 0 if one of them has no answer.
  std::vector<std::string> losing;  // Their nouns. The one that loses most comes first.
  bool all_seen = true;             // If false, some loss is only allowed by the settings.

  std::string losses_in_words() const {
    const char* const verb = losing.size() == 1 ? "loses" : "lose";
    return fmt::format("{} of {} common faults {} acked messages: {}", losing.size(), tried,
                       all_seen ? verb : "can lose", in_a_list(losing));
  }
};

CommonFaults common_faults_of(const DrillResult& result) {
  CommonFaults common;
  std::set<std::string> names;
  for (const Finding& finding : findings_of(result)) {
    if (finding.fault->tier != FaultTier::basic) continue;
    if (!finding.harm.has_answer()) return {};
    names.insert(finding.fault->name);
  }
  // One fault says too little about the others.
  if (names.size() < 2) return {};
  common.tried = names.size();
  std::vector<Risk> risks = risks_of(result);
  std::ranges::stable_sort(risks, std::greater<>(), &Risk::lost);
  for (const Risk& risk : risks) {
    if (risk.kind != RiskKind::loss || names.erase(risk.name) == 0) continue;
    common.losing.push_back(
        std::ranges::find(result.study->faults, risk.name, &StudiedFault::name)->hazard.words());
    common.all_seen = common.all_seen && risk.lost > 0;
  }
  return common;
}

std::string pass_of_main_job(const DrillResult& result, const Judgement& judgement) {
  const std::vector<RiskNote>& risks = judgement.risks;
  const bool has_known = !risks.empty() && risks.back().kind == RiskKind::known_loss;
  if (const std::vector<Risk> found = risks_of(result); !found.empty()) {
    const CommonFaults common = common_faults_of(result);
    if (!common.losing.empty()) return common.losses_in_words() + ".";
    const bool loses = found.front().kind == RiskKind::loss;
    std::string text = risks.front().text;
    if (common.tried > 0) {
      const Risk& worst = *std::ranges::max_element(found, {}, [](const Risk& each) {
        return each.kind == RiskKind::loss && each.needs == 1 ? each.lost : -1;
      });
      if (loses && worst.needs == 1) text = "a rarer one does: " + worst.condition;
      const bool later = std::ranges::any_of(found, [](const Risk& each) {
        return each.kind == RiskKind::damaged_copy && each.needs == 1;
      });
      text = fmt::format("none of {} common faults loses acked messages{}, but {}", common.tried,
                         later ? " at once" : "", text);
    }
    return text + (has_known && !loses ? ". There is a known loss too." : ".");
  }
  if (judgement.qualified()) {
    return fmt::format("no acked message was lost in these runs, but {}.",
                       first_objection(result, judgement));
  }
  const std::vector<Finding> findings = findings_of(result);
  const bool resumed =
      std::ranges::none_of(findings, [](const Finding& each) { return each.harm.stays_down; });
  return fmt::format("no acked message was lost under {}{}.",
                     counted(std::ssize(findings), "fault"), resumed ? ", and writes resumed" : "");
}

std::string pass_of_drill(const DrillResult& result, const Judgement& judgement) {
  std::int64_t lost = 0;
  std::map<Metric, std::int64_t> allowed;
  for (const CellResult& cell : result.cells) {
    std::map<std::string, std::int64_t> by_topic;
    for (const Account& account : cell.accounts) by_topic[account.topic] = account.lost;
    std::int64_t accounted = 0;
    for (const auto& [topic, count] : by_topic) accounted += count;
    lost += std::max(accounted, summarise(cell).lost);
    for (const auto& [metric, count] : cell.allowed) allowed[metric] += count;
  }
  std::vector<std::string> waived;
  if (lost > 0) waived.push_back("the loss of " + counted(lost, "acked message"));
  for (const auto& [metric, count] : allowed) {
    if (metric != Metric::acked_loss && metric != Metric::group_acked_loss &&
        metric != Metric::excused_loss)
      waived.push_back(fmt::format("{} = {}", name_of(metric), count_text(count)));
  }
  const std::string objection = first_objection(result, judgement);
  const std::string rest = !objection.empty() ? ", but " + objection
                           : lost == 0 && !result.facts.has_checks
                               ? ", and no acked message was lost"
                               : "";
  return fmt::format(
      "every {} holds{}.{}",
      result.facts.has_checks ? (waived.empty() ? "check" : "other check") : "expectation", rest,
      waived.empty() ? "" : " The drill allows " + in_a_list(waived) + ".");
}

std::string reason_for(const DrillResult& result, const Judgement& judgement) {
  const Status status = judgement.status;
  const auto share = std::ranges::count_if(
      result.cells, [status](const CellResult& cell) { return status_of(cell.verdict) == status; });
  const std::string where =
      result.cells.size() <= 1 || share == 0
          ? ""
          : fmt::format(result.study ? fmt::runtime(" under {} of the {} faults")
                                     : fmt::runtime(" in {} of {} cells"),
                        share, result.cells.size());
  switch (status) {
    case Status::pass:
      return result.study ? pass_of_main_job(result, judgement) : pass_of_drill(result, judgement);
    case Status::interrupted: return "the results above are those of the runs that had finished.";
    case Status::error:
      return result.facts.deterministic
                 ? "the simulator failed, or two runs with the same inputs differed."
                 : "a run crashed or did not finish.";
    case Status::inconclusive: {
      const Doubt& doubt = judgement.doubts.at(0);
      if (doubt.kind == DoubtKind::unsimulated) {
        return "the answer depends on something that is unknown or is not simulated. " +
               doubt.sentences();
      }
      return fmt::format("there is no answer{}: {}", where, text_of(doubt, result));
    }
    case Status::fail: break;
  }
  if (!result.facts.has_checks && std::ranges::all_of(result.cells, [](const CellResult& cell) {
        return summarise(cell).acked == 0;
      }))
    return "no send succeeded.";
  if (!result.study) return fmt::format("a check failed{}.", where);
  const CommonFaults common = common_faults_of(result);
  return fmt::format("a guarantee or an --expect is broken{}{}.", where,
                     common.losing.empty() ? "" : ". " + common.losses_in_words());
}

}  // namespace

void qualify(Judgement& judgement, const NoteBook& notes) {
  const std::vector<Doubt> doubts = notes.doubts();
  judgement.doubts.insert(judgement.doubts.end(), doubts.begin(), doubts.end());
  if (judgement.status == Status::pass && !doubts.empty())
    judgement.reason += " The runs differ from your setup. " + doubts.front().sentences();
}

std::string prefix_of_cell(const DrillResult& result, const std::string& id) {
  if (id.empty()) return "";
  const std::vector<CellResult> none;
  for (const auto* const cells : {&result.cells, result.study ? &result.study->ungated : &none}) {
    for (const CellResult& cell : *cells) {
      if (cell.id.empty() || text_of(cell.id) != id) continue;
      std::string values;
      for (const auto& [axis, value] : cell.id) values += (values.empty() ? "" : ", ") + value;
      return values + ": ";
    }
  }
  return "";
}

std::string prefix_of_cells(const DrillResult& result, const std::vector<std::string>& ids) {
  std::string prefix = prefix_of_cell(result, ids.empty() ? "" : ids.front());
  if (ids.size() > 1 && !prefix.empty())
    prefix.insert(prefix.size() - 2, " and " + counted(std::ssize(ids) - 1, "other cell"));
  return prefix;
}

std::string text_of(const Doubt& doubt, const DrillResult& result) {
  return prefix_of_cells(result, doubt.cells) + doubt.sentences();
}

std::string text_of(const RiskNote& risk, const DrillResult& result) {
  return prefix_of_cell(result, risk.cell) + risk.text;
}

Judgement judge(const DrillResult& result) {
  Judgement judgement{.status = result.interrupted ? Status::interrupted : Status::pass,
                      .risks = all_risks(result),
                      .doubts = merged_doubts(result)};
  std::vector<const CellResult*> failed;
  for (const CellResult& cell : result.cells) {
    const Status status = status_of(cell.verdict);
    judgement.status = worst(judgement.status, status);
    if (status == Status::fail || status == Status::error) failed.push_back(&cell);
  }
  // The cells with the user's own settings come first, and among them those that lose most.
  std::ranges::stable_sort(failed, {}, [](const CellResult* cell) {
    return std::pair(!cell->changes.empty(), -summarise(*cell).lost);
  });
  for (const CellResult* const cell : failed)
    judgement.failures.push_back(failure_of(result, *cell));
  const bool has_decisive = !judgement.doubts.empty() && judgement.doubts.front().decisive;
  if (has_decisive) judgement.status = worst(judgement.status, Status::inconclusive);
  if (judgement.status == Status::inconclusive && !has_decisive) {
    judgement.doubts.insert(judgement.doubts.begin(),
                            {DoubtKind::unfinished, "the runs have not finished",
                             "Wait for them, or run the drill again."});
  }
  judgement.reason = reason_for(result, judgement);
  return judgement;
}

}  // namespace drydock::reports
