#include "reports/render/screen_steps.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "reports/record/numbers.hpp"
#include "reports/render/advice_words.hpp"
#include "reports/render/hazard_words.hpp"

namespace drydock::reports {
namespace {

using Sentences = std::vector<std::string>;

std::string in_one_text(const Sentences& sentences) {
  return fmt::format("{}", fmt::join(sentences, " "));
}

// A second step always has costs, so only the first one is marked as a trade-off.
std::string instruction_of(const Fix& fix, bool is_second) {
  std::vector<std::string> clauses = fix.actions;
  if (fix.new_hosts > 0) clauses.insert(clauses.begin(), "add " + counted(fix.new_hosts, "host"));
  if (is_second && !fix.lines.empty()) {
    clauses.emplace_back("set");
  } else if (!fix.lines.empty()) {
    clauses.push_back(
        fmt::format("set on every broker{}", fix.only_settings ? ", then restart" : ""));
  }
  const std::string text =
      in_a_list(clauses, clauses.size() > 2 ? ", and " : " and ") + (fix.lines.empty() ? "." : ":");
  if (is_second) return "To survive a destroyed host (--fix 2), " + text;
  return fix.start_here ? capitalised(text) : "A trade-off: " + text;
}

// Names the losses that the fix ends, or else its first other gain.
std::string gains_of(const Fix& fix, const Outlook& before) {
  const FaultCases left = single_losses(fix.outlook, /*later=*/false);
  const FaultCases ended =
      without(without(single_losses(before, /*later=*/false), left), fix.outlook.unanswered);
  if (!ended.empty()) {
    const bool in_part = without(left, ended).size() < left.size();
    const FaultCases later = single_losses(fix.outlook, /*later=*/true);
    const bool only_now = without(later, ended).size() < later.size();
    return fmt::format("{} from {}{}.", only_now ? "Immediate losses" : "Losses",
                       hazards_in_words(ended), in_part ? ", except as below" : "");
  }
  FaultCases later = without(single_losses(before, /*later=*/true), left);
  const FaultCases still_later = single_losses(fix.outlook, /*later=*/true);
  later = without(std::move(later), still_later);
  for (FaultCase& each : later) {
    const auto is_alike = [&each](const FaultCase& other) {
      return other.hazard.noun == each.hazard.noun;
    };
    if (std::ranges::none_of(left, is_alike) && std::ranges::none_of(still_later, is_alike))
      each.hazard.detail.clear();
  }
  if (!later.empty()) return "Later losses after " + hazards_in_words(later) + ".";
  if (!fix.closes.empty()) {
    const FaultCase& loss = fix.closes.front();
    return loss.cause == Cause::count_
               ? fmt::format("Losses if {}.", loss.condition)
               : fmt::format("This harm, if {}: {}", loss.condition, definition_of(loss.cause).why);
  }
  if (!fix.outages.empty() && !fix.outages.front().is_cost()) {
    const OutageChange& gain = fix.outages.front();
    return fmt::format("The {} outage if {}. Writes then resume after {}.",
                       gain.before_ns == kEndlessOutage ? "endless" : "long", gain.fault.condition,
                       rough_time(gain.after_ns));
  }
  for (const FaultCase& harm : one_per_cause(before.harms)) {
    if (std::ranges::count(fix.outlook.harms, harm.cause, &FaultCase::cause) == 0)
      return fmt::format("This harm, if {}: {}", harm.condition, definition_of(harm.cause).why);
  }
  return "No loss entirely, but fewer faults cause one.";
}

std::string send_time_text(std::int64_t ns) {
  constexpr std::int64_t kHundredthMsNs = 10'000;
  if (ns >= 1'000'000) return duration_text(ns);
  const std::int64_t hundredths = (ns + kHundredthMsNs / 2) / kHundredthMsNs;
  return fmt::format("{}.{:02} ms", hundredths / 100, hundredths % 100);
}

// Names every endless outage, or else the one that grows most and a count of the others.
void add_longer_outages(const Fix& fix, Sentences& costs) {
  FaultCases endless;
  std::vector<OutageChange> longer;
  for (const OutageChange& each : fix.outages | std::views::reverse) {
    if (each.after_ns == kEndlessOutage) endless.push_back(each.fault);
    if (each.is_cost() && each.after_ns != kEndlessOutage) longer.push_back(each);
  }
  std::string text;
  if (!endless.empty()) {
    text = "writes stop until fixed after " + hazards_in_words(endless);
  } else if (!longer.empty()) {
    const OutageChange& most = longer.front();
    text = fmt::format(
        "writes {} for {}{} if {}", most.counts_slowdown ? "fail or are slow" : "stop",
        rough_time(most.after_ns),
        most.before_ns < 1'000'000'000 ? "" : " instead of " + rough_time(most.before_ns),
        most.fault.condition);
    longer.erase(longer.begin());
  }
  if (longer.size() == 1) text += "; they also stop longer if " + longer.front().fault.condition;
  if (longer.size() > 1) text += fmt::format("; {} other outages get longer", longer.size());
  if (!text.empty()) costs.push_back("Less availability: " + text + ".");
}

// `first` is the earlier step, or null.
std::string costs_in_words(const Fix& fix, const Fix* first, const Advice& advice) {
  Sentences costs;
  Sentences caveats = fix.caveats;
  const auto is_in = [](const Sentences& list) {
    return [&list](const std::string& text) { return std::ranges::count(list, text) > 0; };
  };
  // Only the first step has room for the text of a defect.
  if (first != nullptr) std::erase_if(caveats, is_in(fix.new_defects));
  if (first != nullptr && !first->caveats.empty() &&
      std::ranges::all_of(first->caveats, is_in(fix.caveats))) {
    std::erase_if(caveats, is_in(first->caveats));
    costs.emplace_back("Those of step 1.");
  }
  const std::string now = send_time_text(advice.now.send_ns);
  const std::string then = send_time_text(fix.outlook.send_ns);
  if (advice.now.send_ns > 0 && fix.outlook.send_ns > advice.now.send_ns && then != now)
    costs.push_back(fmt::format("A send takes {} instead of {}.", then, now));
  FaultCases opened = fix.opens;
  std::erase_if(opened, [](const FaultCase& each) { return each.needs > 1; });
  if (!opened.empty()) costs.push_back("New losses from " + hazards_in_words(opened) + ".");
  add_longer_outages(fix, costs);
  for (const FaultCase& harm : one_per_cause(fix.worse_under)) {
    if (harm.cause != Cause::count_ && harm.onset == Onset::now)
      costs.push_back(
          fmt::format("New harm if {}: {}", harm.condition, definition_of(harm.cause).why));
  }
  std::ranges::move(caveats, std::back_inserter(costs));
  if (first != nullptr && !fix.new_defects.empty())
    costs.push_back(fmt::format("RocketMQ then has {} (see --verbose).",
                                counted(std::ssize(fix.new_defects), "more serious defect")));
  return costs.empty() ? "None showed in these runs." : in_one_text(costs);
}

// The first loss on the screen can outlive the setting that was given as its reason.
std::string new_reason_of(const std::vector<Finding>& findings, const Outlook& after) {
  const auto first = std::ranges::find_if(findings, &Finding::loses);
  if (first == findings.end() || first->fault->gap.empty()) return "";
  const auto left = std::ranges::find(after.losses, first->fault->name, &FaultCase::name);
  if (left == after.losses.end() || left->defect.empty()) return "";
  return fmt::format("For {}, the cause is then a defect: {}", hazards_in_words({*left}),
                     first_sentence(left->defect));
}

std::vector<std::string> loss_phrases(const Outlook& outlook, const FaultCases& except = {}) {
  std::vector<std::string> ways =
      hazard_phrases(without(single_losses(outlook, /*later=*/false), except));
  if (std::ranges::any_of(outlook.losses, [](const FaultCase& each) { return each.needs > 1; }))
    ways.emplace_back("several faults together");
  return ways;
}

// A second step refers to the list of the first, if it ends only the losses from a destroyed host.
Sentences losses_left(const Outlook& after, const Fix* first) {
  const std::vector<std::string> ways = loss_phrases(after);
  FaultCases later = single_losses(after, /*later=*/true);
  Sentences sentences;
  if (!ways.empty()) sentences.push_back("Losses from " + in_a_list(ways, " or ") + ".");
  if (first != nullptr && !ways.empty()) {
    FaultCases host = first->outlook.losses;
    std::erase_if(host, [](const FaultCase& each) { return each.name != kDestroyedHost; });
    const FaultCases earlier = single_losses(first->outlook, /*later=*/true);
    if (!host.empty() && ways == loss_phrases(first->outlook, host) &&
        without(earlier, later).empty()) {
      sentences = {"As before, without the destroyed host."};
      later = without(std::move(later), earlier);
    }
  }
  if (!later.empty())
    sentences.push_back(capitalised(hazards_in_words(later)) +
                        " can lose messages at a later restart or failover.");
  if (sentences.empty()) sentences.emplace_back("No loss in these runs.");
  return sentences;
}

// `first` is the earlier step, or null.
std::string remains_of(const Fix& fix, const Fix* first, const std::vector<Finding>& findings,
                       bool ran_all_faults) {
  const Outlook& after = fix.outlook;
  const FaultCases direct = single_losses(after, /*later=*/false);
  Sentences sentences = losses_left(after, first);
  if (const std::string reason = new_reason_of(findings, after);
      first == nullptr && !reason.empty())
    sentences.push_back(reason);
  if (const FaultCases endless = without(after.endless, direct);
      std::ranges::any_of(endless, [](const FaultCase& each) { return each.needs == 1; }))
    sentences.push_back("Writes stop until fixed after " + hazards_in_words(endless) + ".");
  if (!after.unanswered.empty())
    sentences.push_back("The loss is not known for " + hazards_in_words(after.unanswered, " and ") +
                        ".");
  if (!ran_all_faults) sentences.emplace_back("Other faults were not tried.");
  return in_one_text(sentences);
}

}  // namespace

void add_steps(const DrillResult& result, FirstScreen& screen) {
  if (!result.advice) return;
  const Advice& advice = *result.advice;
  const ConfStudy& study = *result.study;
  if (advice.steps.empty()) screen.notes.push_back({"Fix", advice.why_no_fix});
  // The gains refer to the table, which does not have the adviser's further runs.
  const std::vector<Finding> findings = findings_of(result);
  const Outlook before = harms_of(findings);
  // The cluster may itself be the copy of an earlier fix.
  std::string folder = "fixed";
  for (int i = 2; study.command.contains(folder); ++i) folder = fmt::format("fixed-{}", i);
  for (const Fix& fix : advice.steps) {
    const std::size_t number = screen.steps.size() + 1;
    const Fix* const first = number == 1 ? nullptr : &advice.steps.front();
    ScreenStep step{
        .label = fmt::format("Step {}", number),
        .instruction = instruction_of(fix, first != nullptr),
        .settings = fix.lines,
        .command = fmt::format("{} --fix-out {} --fix {}", study.command, folder, number)};
    if (first == nullptr) step.effects.push_back({"Prevents", gains_of(fix, before)});
    step.effects.push_back({"Costs", costs_in_words(fix, first, advice)});
    step.effects.push_back({"Remains", remains_of(fix, first, findings, !study.ungated.empty())});
    screen.steps.push_back(std::move(step));
  }
}

}  // namespace drydock::reports
