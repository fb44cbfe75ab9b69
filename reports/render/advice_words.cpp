#include "reports/render/advice_words.hpp"

#include <fmt/format.h>

#include <cctype>
#include <map>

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
  return fmt::format("writes {}{}{}.",
                     change.after_ns == kEndlessOutage ? "never resume"
                                                       : "stop for " + outage_text(change.after_ns),
                     condition.empty() ? "" : " if " + condition,
                     change.before_ns == 0 ? "" : " (now: " + outage_text(change.before_ns) + ")");
}

std::string cost_with_several_faults(const Fix& fix) {
  return fmt::format("Cost: messages can be lost under {} of faults.",
                     counted(with_several_faults(fix.opens), "more combination"));
}

// Returns sentences on the new ways to lose messages, and on the outages that grow most.
std::vector<std::string> costs_of(const Fix& fix) {
  constexpr int kOutagesMax = 2;
  std::vector<std::string> costs;
  if (const FaultCases opened = with_one_fault(fix.opens); !opened.empty())
    costs.push_back("Cost: messages can be lost " + when_in_words(opened) + ".");
  int outages = 0;
  for (auto each = fix.outages.rbegin(); each != fix.outages.rend(); ++each) {
    if (each->after_ns == kEndlessOutage ||
        (each->after_ns > each->before_ns && ++outages <= kOutagesMax))
      costs.push_back("Cost: " + outage_clause(*each));
  }
  if (with_several_faults(fix.opens) > 0) costs.push_back(cost_with_several_faults(fix));
  return costs;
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

// Returns sentences on what one fault can do after the fix, as far as the tables do not say it.
std::vector<std::string> effects_of(const Fix& fix) {
  std::vector<std::string> effects;
  if (!fix.outages.empty() && fix.outages.front().after_ns < fix.outages.front().before_ns)
    effects.push_back("Gain: " + outage_clause(fix.outages.front()));
  std::ranges::move(costs_of(fix), std::back_inserter(effects));
  if (const FaultCases open = with_one_fault(fix.outlook.unanswered); !open.empty())
    effects.push_back("The loss is not known " + when_in_words(open) + ".");
  return effects;
}

}  // namespace

std::string capitalised(std::string text) {
  if (!text.empty()) text[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(text[0])));
  return text;
}

std::string best_fix_in_words(const Advice& advice) {
  const Fix* const fix = advice.best();
  if (fix == nullptr) return advice.why_no_fix;
  std::string text = fmt::format("{}: {}.", in_a_list(fix->parts), outcome_in_words(*fix));
  if (advice.now.send_ns > 0 && fix->outlook.send_ns > advice.now.send_ns) {
    text += fmt::format(" Cost: median send {} -> {}.", duration_text(advice.now.send_ns),
                        duration_text(fix->outlook.send_ns));
  }
  for (const std::string& sentence : costs_of(*fix)) text += " " + sentence;
  for (const std::string& sentence : fix->caveats) text += " " + sentence;
  if (!fix->needs_code) return text;
  return "No setting prevents this loss, which needs a change in RocketMQ's code. In Drydock's "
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
  Rows rows = {{"What a fix changes"},          {"New hosts"},
               {"Ways to lose with one fault"}, {"  with several faults"},
               {"Longest outage (median)"},     {"Median send"},
               {"Faults without an answer"}};
  bool unanswered = false;
  const auto add = [&](const std::string& title, const std::string& hosts, const Outlook& outlook) {
    const std::int64_t outage_ns =
        outlook.endless.empty() ? outlook.longest_outage_ns : kEndlessOutage;
    const std::vector<std::string> column = {
        title,
        hosts,
        ways_in_short(outlook),
        count_text(with_several_faults(ways_to_lose(outlook))),
        outage_ns == 0 ? "-" : outage_text(outage_ns),
        outlook.send_ns == 0 ? "-" : duration_text(outlook.send_ns),
        count_text(std::ssize(outlook.unanswered))};
    for (std::size_t i = 0; i < rows.size(); ++i) rows[i].push_back(column[i]);
    unanswered = unanswered || !outlook.unanswered.empty();
  };
  add("Now", "-", advice.now);
  for (const Fix& fix : advice.fixes)
    add(fix.letter + ": " + fix.title, count_text(fix.new_hosts), fix.outlook);
  if (!unanswered) rows.pop_back();
  // A count of zero would mislead if no such case was run.
  if (advice.now.combinations == 0) rows.erase(rows.begin() + 3);
  if (advice.now.single_faults == 0) rows[2] = {rows[2].front(), "not run"};
  rows[2].resize(rows.front().size(), "not run");
  return rows;
}

std::vector<BriefNote> fix_notes(const Advice& advice) {
  std::map<std::string, std::vector<std::string>> letters;  // The fixes that have each caveat.
  for (const Fix& fix : advice.fixes) {
    for (const std::string& text : own_caveats(fix, advice)) letters[text].push_back(fix.letter);
  }
  std::vector<BriefNote> notes;
  for (const Fix& fix : advice.fixes) {
    const Fix* const base = base_of(fix, advice);
    std::string change = base == nullptr ? "Use " + in_a_list(fix.parts) + "."
                                         : fmt::format("Do {}, and use {}.", base->letter,
                                                       in_a_list(except(fix.parts, base->parts)));
    if (notes.empty() && advice.best() != nullptr)
      change += fix.only_settings ? " Start here: it needs only a restart." : " Start here.";
    notes.push_back({"Fix " + fix.letter, change});
    for (const std::string& text : own_caveats(fix, advice)) {
      if (letters[text].size() == 1) notes.push_back({"", text});
    }
    // The table has the number of ways with several faults.
    for (const std::string& text : effects_of(fix))
      notes.push_back({"", text, text == cost_with_several_faults(fix)});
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
  for (const std::string& text : advice.avoided) notes.push_back({"Avoid", text});
  return notes;
}

}  // namespace drydock::reports
