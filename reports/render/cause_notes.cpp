#include "reports/render/cause_notes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "reports/record/numbers.hpp"
#include "reports/render/advice_words.hpp"

namespace drydock::reports {
namespace {

std::string with_remedies(std::string text, Cause cause) {
  for (const std::string_view part :
       {definition_of(cause).prevention, definition_of(cause).repair}) {
    if (!part.empty()) text += fmt::format(" {}", part);
  }
  return text;
}

// Harm from several faults is left to the details if one fault can lose messages.
bool is_minor(const CauseRow& row, const std::vector<CauseRow>& rows) {
  return row.example.needs > 1 && std::ranges::any_of(rows, [](const CauseRow& other) {
           return other.example.needs == 1 && other.harm() == RiskKind::loss;
         });
}

// If the faults hit several groups, a sentence starts with those that it applies to.
void add_reasons(const std::vector<CauseRow>& rows, const std::vector<Risk>& risks,
                 const ConfStudy& study, std::vector<BriefNote>& notes) {
  std::vector<std::string> texts;
  std::map<std::string, std::set<std::string>> groups;
  const auto add = [&](const std::string& text, const std::set<std::string>& its_groups) {
    if (!groups.contains(text)) texts.push_back(text);
    groups[text].insert(its_groups.begin(), its_groups.end());
  };
  // These have the gaps and obstacles of each group.
  for (const Risk& risk : risks) {
    const auto fault = std::ranges::find(study.faults, risk.cell, &StudiedFault::cell);
    const bool is_detail = risk.kind == RiskKind::torn && risks.front().kind == RiskKind::loss;
    if (risk.why.empty() || is_found_by_cause(risk.kind) || is_detail) continue;
    if (fault == study.faults.end() ? risk.kind == RiskKind::no_answer
                                    : risk.kind != RiskKind::loss ||
                                          (fault->tier == FaultTier::basic && !fault->gap.empty()))
      add(risk.why, {risk.group});
  }
  for (const CauseRow& row : rows) {
    const auto says_it = [&row](const std::string& text) { return text.starts_with(row.why); };
    const bool has_prevention = !definition_of(row.example.cause).prevention.empty();
    if (loses_messages(row.example.cause) && (!is_minor(row, rows) || has_prevention) &&
        std::ranges::none_of(texts, says_it))
      add(with_remedies(row.why, row.example.cause), row.groups);
  }
  const bool one_group = study.faults.front().group == study.faults.back().group;
  for (const std::string& text : texts) {
    const auto next = groups.upper_bound(text);
    if (next != groups.end() && next->first.starts_with(text) && next->second == groups[text])
      continue;
    notes.push_back(
        {notes.empty() ? "Why" : "",
         one_group ? text : fmt::format("{}: {}", fmt::join(groups[text], ", "), text)});
  }
}

// Adds the harm that is not in the table of losses.
void add_other_cause(const CauseRow& row, bool minor, std::vector<BriefNote>& notes) {
  const FaultCase& way = row.example;
  const std::string condition = capitalised(way.condition) + ": ";
  if (row.harm() == RiskKind::broker_down) {
    // With one fault, the first table has the condition.
    notes.push_back(
        {"Start", with_remedies((way.needs > 1 ? condition : "") + row.why, way.cause)});
  } else if (row.harm() == RiskKind::skipped) {
    notes.push_back(
        {"Reads",
         with_remedies(fmt::format("Messages are skipped if {}.", way.condition), way.cause),
         minor});
    notes.push_back({"", row.why, true});
  } else if (way.cause == Cause::refused_but_stored) {
    notes.push_back({"Sends", condition + row.why, true});
  }
}

}  // namespace

std::vector<BriefNote> cause_notes(const std::vector<CauseRow>& rows,
                                   const std::vector<Risk>& risks, const ConfStudy& study) {
  std::vector<BriefNote> notes;
  add_reasons(rows, risks, study, notes);
  for (const Risk& risk : risks) {
    if (risk.cell.empty() || risk.why.empty()) continue;
    notes.push_back(
        {"", fmt::format("{} (--faults {}): {}", capitalised(risk.condition), risk.name, risk.why),
         true});
  }
  for (const CauseRow& row : rows) add_other_cause(row, is_minor(row, rows), notes);
  std::ranges::move(search_notes(study), std::back_inserter(notes));
  return notes;
}

std::vector<BriefNote> search_notes(const ConfStudy& study) {
  std::vector<BriefNote> notes;
  if (study.searched_runs == 0) return notes;
  notes.push_back(
      {"Search", fmt::format("{} with generated faults showed {}.",
                             counted(study.searched_runs, "run"), count_of_causes(study.found))});
  for (const FoundCause& found : study.found) {
    notes.push_back(found.is_new()
                        ? BriefNote{"Found", text_of(found) + " To replay it: " + found.replay}
                        : BriefNote{"", text_of(found)});
  }
  return notes;
}

std::string text_of(const FoundCause& found) {
  const CauseDefinition& cause = definition_of(found.cause);
  const std::string runs = counted(found.runs, "run");
  if (!found.is_new())
    return fmt::format("{} ({}, known from --faults {}): {}", cause.name, runs, found.known_from,
                       cause.why);
  return with_remedies(
      fmt::format("{} ({}, new): {} The smallest example has {}.", cause.name, runs, cause.why,
                  found.faults.empty() ? "no fault" : in_a_list(found.faults)),
      found.cause);
}

std::string count_of_causes(const std::vector<FoundCause>& found) {
  const auto fresh = std::ranges::count_if(found, &FoundCause::is_new);
  return fmt::format("{} of harm, and {}", counted(std::ssize(found) - fresh, "known cause"),
                     fresh == 0 ? "no new one" : counted(fresh, "new one"));
}

}  // namespace drydock::reports
