#include "reports/render/advice_words.hpp"

#include <fmt/format.h>

#include <cctype>
#include <map>
#include <ranges>

#include "reports/record/numbers.hpp"

namespace drydock::reports {
namespace {

FaultCases with_one_fault(FaultCases cases) {
  std::erase_if(cases, [](const FaultCase& each) { return each.needs > 1; });
  return cases;
}

std::int64_t with_several_faults(const FaultCases& cases) {
  return std::ssize(cases) - std::ssize(with_one_fault(cases));
}

// Returns one case for each cause of a loss, now or later.
FaultCases ways_to_lose(const Outlook& outlook) {
  FaultCases ways = one_per_cause(outlook.harms);
  std::erase_if(ways, [](const FaultCase& each) { return !loses_messages(each.cause); });
  return ways;
}

// Returns the ways in which one fault loses messages, either at once or only later.
FaultCases single_ways(const Outlook& outlook, bool later) {
  FaultCases ways = with_one_fault(ways_to_lose(outlook));
  std::erase_if(ways,
                [later](const FaultCase& each) { return (each.onset != Onset::now) != later; });
  return ways;
}

// Returns "if A, or if B". The list must not be empty.
std::string when_in_words(const FaultCases& cases) {
  if (cases.front().condition.empty()) return "in " + counted(std::ssize(cases), "cell");
  std::vector<std::string> parts;
  for (const FaultCase& each : cases) {
    if (std::ranges::count(parts, "if " + each.condition) == 0)
      parts.push_back("if " + each.condition);
  }
  return in_a_list(parts, ", or ");
}

std::string ways_in_short(const Outlook& outlook) {
  const std::size_t later = single_ways(outlook, /*later=*/true).size();
  return fmt::format("{}{}", single_ways(outlook, /*later=*/false).size(),
                     later == 0 ? "" : fmt::format(" + {} later", later));
}

std::string outage_text(std::int64_t outage_ns) {
  if (outage_ns == kEndlessOutage) return "endless";
  return outage_ns < 1'000'000'000 ? "under 1 s" : duration_text(outage_ns);
}

std::string outage_clause(const OutageChange& change) {
  const std::string& condition = change.fault.condition;
  const char* verb = change.is_cost() ? "stop for " : "resume after ";
  if (change.counts_slowdown) verb = "fail or are slow for ";
  return fmt::format(
      "writes {}{}{}",
      change.after_ns == kEndlessOutage ? "never resume" : verb + outage_text(change.after_ns),
      condition.empty() ? "" : " if " + condition,
      change.before_ns == 0 ? "" : " (now: " + outage_text(change.before_ns) + ")");
}

std::vector<BriefNote> costs_of(const Fix& fix) {
  std::vector<BriefNote> notes;
  if (const FaultCases opened = with_one_fault(fix.opens); !opened.empty())
    notes.push_back({"", "Cost: messages can be lost " + when_in_words(opened) + "."});
  for (const OutageChange& each : fix.outages | std::views::reverse) {
    if (each.is_cost()) notes.push_back({"", "Cost: " + outage_clause(each) + "."});
  }
  for (const FaultCase& harm : one_per_cause(fix.worse_under)) {
    if (harm.cause == Cause::count_ || harm.onset != Onset::now) continue;
    notes.push_back({"", fmt::format("Cost: there is new harm if {}. {}", harm.condition,
                                     definition_of(harm.cause).why)});
  }
  if (const std::int64_t several = with_several_faults(fix.opens); several > 0) {
    notes.push_back({"", fmt::format("Cost: messages can be lost under {} of faults.",
                                     counted(several, "more combination"))});
  }
  return notes;
}

std::string outcome_in_words(const Fix& fix) {
  const Outlook& after = fix.outlook;
  if (after.single_faults == 0) return "no loss " + when_in_words(fix.closes);
  const FaultCases losing = with_one_fault(after.losses);
  const std::int64_t safe = after.single_faults - std::ssize(with_one_fault(after.unanswered));
  std::string text = fmt::format("no loss under {}{}",
                                 safe < after.single_faults ? fmt::format("{} of ", safe) : "",
                                 counted(after.single_faults, "single fault"));
  if (safe == after.single_faults && !fix.closes.empty() && fix.closes.front().condition.empty())
    text = "no loss, also with another seed";
  if (!losing.empty()) text = "still loses messages " + when_in_words(losing);
  if (after.endless.empty()) return losing.empty() ? text + ", and writes resume" : text;
  return fmt::format("{}, {} writes do not resume {}", text, losing.empty() ? "but" : "and",
                     when_in_words(after.endless));
}

// Returns the last earlier fix that is part of this one, or null.
const Fix* base_of(const Fix& fix, const Advice& advice) {
  const Fix* base = nullptr;
  const auto has = [&fix](const auto& part) { return std::ranges::count(fix.parts, part) > 0; };
  for (const Fix* other = advice.fixes.data(); other != &fix; ++other) {
    if (std::ranges::all_of(other->parts, has)) base = other;
  }
  return base;
}

std::vector<std::string> except(std::vector<std::string> all,
                                const std::vector<std::string>& said) {
  std::erase_if(all, [&said](const auto& each) { return std::ranges::count(said, each) > 0; });
  return all;
}

std::vector<std::string> own_caveats(const Fix& fix, const Advice& advice) {
  const Fix* const base = base_of(fix, advice);
  return base == nullptr ? fix.caveats : except(fix.caveats, base->caveats);
}

bool has_outages_of(const Fix* base, const Fix& fix) {
  const auto is_alike = [](const OutageChange& a, const OutageChange& b) {
    return a.fault.name == b.fault.name && a.after_ns != kEndlessOutage &&
           std::abs(a.after_ns - b.after_ns) <= a.after_ns / 10;
  };
  return base != nullptr && base->trades_availability() &&
         std::ranges::is_permutation(fix.outages, base->outages, is_alike);
}

// Returns sentences on what one fault can do after the fix, as far as the tables do not say it.
std::vector<BriefNote> effects_of(Fix fix, const Fix* base) {
  std::vector<BriefNote> notes;
  if (has_outages_of(base, fix)) fix.outages.clear();
  if (!fix.outages.empty() && !fix.outages.front().is_cost()) {
    const OutageChange& gain = fix.outages.front();
    notes.push_back({"", "Gain: " + outage_clause(gain) + ".",
                     gain.before_ns == kEndlessOutage && fix.outlook.endless.empty()});
  }
  std::ranges::move(costs_of(fix), std::back_inserter(notes));
  if (const FaultCases open = with_one_fault(fix.outlook.unanswered); !open.empty())
    notes.push_back({"", "The loss is not known " + when_in_words(open) + "."});
  return notes;
}

// Names the harm besides losses that a fix prevents. It is a detail if the table shows a gain.
void add_other_gains(const Outlook& before, const Fix& fix, std::vector<BriefNote>& notes) {
  for (const FaultCase& harm : with_one_fault(one_per_cause(before.harms))) {
    const RiskKind kind = definition_of(harm.cause).harm;
    if ((kind != RiskKind::skipped && kind != RiskKind::broker_down) ||
        std::ranges::count(with_one_fault(fix.outlook.harms), harm.cause, &FaultCase::cause) > 0)
      continue;
    notes.push_back({"",
                     fmt::format("Gain: {} if {}.",
                                 kind == RiskKind::skipped ? "consumers skip no messages"
                                                           : "the broker starts again",
                                 harm.condition),
                     ways_in_short(before) != ways_in_short(fix.outlook)});
  }
}

std::string change_in_words(const Fix& fix, const Fix* base) {
  const std::string change = base == nullptr
                                 ? "Use " + in_a_list(fix.parts) + "."
                                 : fmt::format("Do {}, and use {}.", base->letter,
                                               in_a_list(except(fix.parts, base->parts)));
  if (fix.start_here)
    return change + (fix.only_settings ? " Start here: it needs only a restart." : " Start here.");
  if (has_outages_of(base, fix))
    return fmt::format("{} It has the outages of {}.", change, base->letter);
  return change + (fix.trades_availability() ? " It trades availability for safety." : "");
}

}  // namespace

std::string capitalised(std::string text) {
  if (!text.empty()) text[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(text[0])));
  return text;
}

std::string letters_of_steps(const Advice& advice) {
  std::vector<std::string> parts;
  for (const Fix& step : advice.steps)
    parts.push_back(fmt::format("step {} is fix {}", parts.size() + 1, step.letter));
  return capitalised(in_a_list(parts)) + ".";
}

std::string best_fix_in_words(const Advice& advice) {
  const Fix* const fix = advice.best();
  if (fix == nullptr) return advice.why_no_fix;
  std::string text = fmt::format("{}: {}.", in_a_list(fix->parts), outcome_in_words(*fix));
  if (advice.now.send_ns > 0 && fix->outlook.send_ns > advice.now.send_ns) {
    text += fmt::format(" Cost: median send {} -> {}.", duration_text(advice.now.send_ns),
                        duration_text(fix->outlook.send_ns));
  }
  for (const BriefNote& note : costs_of(*fix)) text += " " + note.text;
  for (const std::string& sentence : fix->caveats) text += " " + sentence;
  if (!fix->needs_code) return text;
  return "No setting or release that was tried prevents this loss. The best change is one of "
         "RocketMQ's code. In Drydock's "
         "model, " +
         text;
}

std::string remainder_in_words(const Fix& fix) {
  const FaultCases losing = single_ways(fix.outlook, /*later=*/false);
  std::string text = fmt::format(
      "With {}, {}.", fix.letter,
      losing.empty() ? "no message was lost under " +
                           counted(fix.outlook.single_faults -
                                       std::ssize(with_one_fault(fix.outlook.unanswered)),
                                   "single fault")
                     : "messages are still lost " + when_in_words(losing));
  if (fix.outlook.single_faults == 0)
    text = fmt::format("{} was not tried on single faults.", fix.letter);
  for (const FaultCase& harm : with_one_fault(one_per_cause(fix.outlook.harms))) {
    if (definition_of(harm.cause).harm == RiskKind::skipped && losing.empty())
      text += fmt::format(" Consumers skip some if {}.", harm.condition);
  }
  // The table has this figure too. It is repeated where the text would otherwise sound safe.
  if (const std::int64_t several = with_several_faults(ways_to_lose(fix.outlook));
      several > 0 && losing.empty())
    text += fmt::format(" Several faults together can lose some in {}.", counted(several, "way"));
  if (const FaultCases later = single_ways(fix.outlook, /*later=*/true);
      !later.empty() && losing.empty())
    text += " A later restart or switchover loses some " + when_in_words(later) + ".";
  const auto is_named = [&losing](const FaultCase& each) { return lists(losing, each.name); };
  if (!std::ranges::all_of(fix.outlook.endless, is_named))
    text += " Writes never resume " + when_in_words(fix.outlook.endless) + ".";
  return text;
}

Rows fix_table(const Advice& advice) {
  Rows rows = {{"What a fix changes", "New hosts", "Ways to lose: 1 fault", "several",
                "Longest outage", "Median send"}};
  const auto add = [&](const std::string& title, const std::string& hosts, const Outlook& outlook) {
    const std::int64_t outage_ns =
        outlook.endless.empty() ? outlook.longest_outage_ns : kEndlessOutage;
    const auto unknown = [](std::int64_t faults) {
      return faults == 0 ? "" : fmt::format(", {} open", faults);
    };
    // A count of zero would mislead if no such case was run.
    rows.push_back(
        {title, hosts,
         advice.now.single_faults == 0
             ? "not run"
             : ways_in_short(outlook) + unknown(std::ssize(with_one_fault(outlook.unanswered))),
         advice.now.combinations == 0 ? "not run"
                                      : count_text(with_several_faults(ways_to_lose(outlook))) +
                                            unknown(with_several_faults(outlook.unanswered)),
         outage_ns == 0 ? "-" : outage_text(outage_ns),
         outlook.send_ns == 0 ? "-" : duration_text(outlook.send_ns)});
  };
  add("Now", "-", advice.now);
  for (const Fix& fix : advice.fixes)
    add(fix.letter + ": " + fix.title, count_text(fix.new_hosts), fix.outlook);
  return rows;
}

std::vector<BriefNote> strongest_notes(const Advice& advice) {
  if (!advice.strongest) return {};
  const StrongestCluster& found = *advice.strongest;
  const auto fix = std::ranges::find(advice.fixes, found.letter, &Fix::letter);
  const Outlook& outlook = fix == advice.fixes.end() ? advice.now : fix->outlook;
  if (found.is_flawless && found.letter.empty()) return {};
  if (found.is_flawless) {
    return {
        {"Safest", fmt::format("{} is the cheapest fix that loses nothing and resumes under the "
                               "{} of this run.",
                               found.letter, counted(outlook.single_faults, "single fault"))}};
  }
  const auto reason = [](const FaultCase& each) {
    const std::string_view why = definition_of(each.cause).why;
    if (each.defect.empty()) return std::string(why);
    return fmt::format("{} (defect {}).", why.substr(0, why.size() - 1), each.defect);
  };
  const FaultCases losing = single_ways(outlook, /*later=*/false);
  std::string text =
      fmt::format("{}{}. No tried cluster survives every single fault.",
                  found.letter.empty() ? "Your own cluster" : found.letter,
                  losing.empty() ? "" : ", which still loses messages " + when_in_words(losing));
  if (!outlook.endless.empty())
    text.insert(text.rfind(" No tried"),
                " Writes never resume " + when_in_words(outlook.endless) + ".");
  if (!found.obstacles.empty()) text += " " + reason(found.obstacles.front());
  std::vector<BriefNote> notes = {{"Safest", text}};
  for (const FaultCase& each : found.obstacles)
    notes.push_back({"", fmt::format("{}: {}", capitalised(each.condition), reason(each)), true});
  return notes;
}

std::vector<BriefNote> fix_notes(const Advice& advice) {
  std::map<std::string, std::vector<std::string>> letters;  // The fixes that have each caveat.
  for (const Fix& fix : advice.fixes) {
    for (const std::string& text : own_caveats(fix, advice)) letters[text].push_back(fix.letter);
  }
  std::vector<BriefNote> notes;
  for (const Fix& fix : advice.fixes) {
    const Fix* const base = base_of(fix, advice);
    notes.push_back({"Fix " + fix.letter, change_in_words(fix, base)});
    for (const std::string& text : own_caveats(fix, advice)) {
      if (letters[text].size() == 1) notes.push_back({"", text});
    }
    add_other_gains(base == nullptr ? advice.now : base->outlook, fix, notes);
    std::ranges::move(effects_of(fix, base), std::back_inserter(notes));
    if (const FaultCases later = single_ways(fix.outlook, /*later=*/true); !later.empty())
      notes.push_back(
          {"", "Later: a restart or switchover loses messages " + when_in_words(later) + ".",
           true});
    for (const FaultCase& opened : fix.opens) {
      if (opened.needs > 1)
        notes.push_back({"", fmt::format("New: {} ({}).", opened.condition, opened.name), true});
    }
  }
  for (const auto& [text, fixes] : letters) {
    if (fixes.size() > 1) notes.push_back({fmt::format("{}", fmt::join(fixes, ",")), text});
  }
  if (advice.best() != nullptr && !advice.fixes.front().start_here)
    notes.push_back({"Choose", "Each fix is worse than today under some fault. Consider A first."});
  for (const std::string& text : advice.avoided) notes.push_back({"Avoid", text});
  return notes;
}

}  // namespace drydock::reports
