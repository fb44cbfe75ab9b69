#include "reports/facts/checks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "reports/facts/message_fate.hpp"
#include "reports/record/numbers.hpp"

namespace drydock::reports {
namespace {

constexpr std::size_t kSightingsOfFactMax = 10;
constexpr std::size_t kKeysInText = 2;

void add_failed_key(const std::string& key, const Facts& facts, CheckReport& report,
                    const std::string& after = {}) {
  ++report.failed;
  FailedKey& failed = report.keys.emplace_back(FailedKey{.key = key, .after = after});
  for (const auto& [name, fact] : facts) {
    const std::span<const std::size_t> lines = fact.find(key);
    for (const std::size_t index : lines.first(std::min(lines.size(), kSightingsOfFactMax)))
      failed.seen.push_back({name, fact.lines()[index].program, fact.lines()[index].at_ns});
  }
  std::ranges::stable_sort(failed.seen, {}, &KeySighting::at_ns);
}

// A key fails if it first appears after a key of its group that `expected` has later. The first key
// of a group cannot fail, so it does not count as examined.
void check_order_of_keys(const Fact& expected, const Fact& actual, const Facts& facts,
                         CheckReport& report) {
  std::map<std::string, std::size_t> latest;  // For each group, an index of `expected`.
  for (const std::size_t index : actual.firsts()) {
    const std::string& key = actual.lines()[index].key;
    if (expected.find(key).empty()) continue;
    const std::size_t place = expected.find(key).front();
    const std::string& own_group = actual.lines()[index].group;
    const auto [entry, is_first] =
        latest.try_emplace(own_group.empty() ? expected.lines()[place].group : own_group, place);
    if (is_first) continue;
    ++report.examined;
    if (place < entry->second)
      add_failed_key(key, facts, report, expected.lines()[entry->second].key);
    entry->second = std::max(entry->second, place);
  }
}

bool have_common_key(const Fact& one, const Fact& other) {
  return std::ranges::any_of(
      one.firsts(), [&](std::size_t index) { return !other.find(one.lines()[index].key).empty(); });
}

std::string example_of(const std::string& name, const Fact& fact) {
  if (fact.keys() == 0) return fmt::format("no line has matched {}", name);
  return fmt::format("{} has {} such as {}", name, counted(fact.keys(), "key"),
                     quoted_key(fact.lines().front().key));
}

// All lines of a verifier have about the same time, so the time of another fact says more.
std::string text_of_key(const FailedKey& key, const FactCheck& check) {
  std::vector<std::string> parts;
  if (!key.after.empty()) parts.push_back("after " + quoted_key(key.after));
  const KeySighting& first = key.seen.front();
  parts.push_back(fmt::format("{} at {}", first.fact, duration_text(first.at_ns)));
  const auto again =
      std::ranges::find(key.seen.begin() + 1, key.seen.end(), first.fact, &KeySighting::fact);
  if (again != key.seen.end() && again->at_ns != first.at_ns)
    parts.back() += " and " + duration_text(again->at_ns);
  if (check.kind == CheckKind::once) {
    const auto times = std::ranges::count(key.seen, check.fact, &KeySighting::fact);
    const bool is_cut = std::cmp_equal(times, kSightingsOfFactMax);
    parts.insert(parts.begin(), fmt::format("{} times{}", times, is_cut ? " or more" : ""));
  }
  if (!key.where.empty()) parts.push_back(key.where);
  return fmt::format("{} ({})", quoted_key(key.key), fmt::join(parts, "; "));
}

const char* failure_words(CheckKind kind) {
  switch (kind) {
    case CheckKind::every: return "missing";
    case CheckKind::only: return "unexpected";
    case CheckKind::once: return "repeated";
    case CheckKind::in_order: break;
  }
  return "out of order";
}

}  // namespace

CheckReport run_check(const FactCheck& check, const Facts& facts) {
  CheckReport report{check};
  const Fact& subject = facts.at(check.subject());
  if (check.kind == CheckKind::in_order) {
    check_order_of_keys(facts.at(check.fact), subject, facts, report);
    return report;
  }
  report.examined = subject.keys();
  const Fact& other = facts.at(check.kind == CheckKind::every ? check.in : check.fact);
  for (const std::size_t index : subject.firsts()) {
    const std::string& key = subject.lines()[index].key;
    const std::size_t count = other.find(key).size();
    if (check.kind == CheckKind::once ? count > 1 : count == 0) add_failed_key(key, facts, report);
  }
  return report;
}

std::optional<Doubt> doubt_of_keys(const CheckReport& report, const Facts& facts) {
  const FactCheck& check = report.check;
  const Fact& subject = facts.at(check.subject());
  const auto doubt = [&check](const std::string& why, const char* remedy) {
    return Doubt{.kind = DoubtKind::incomplete,
                 .text = fmt::format("'{}' has no answer, because {}", check.text(), why),
                 .remedy = remedy,
                 .expectation = check.text()};
  };
  if (subject.keys() == 0 && check.at_least > 0) {
    return doubt(example_of(check.subject(), subject),
                 "Compare the pattern with the output, which --out keeps.");
  }
  if (!check.in.empty() && subject.keys() > 0 &&
      !have_common_key(facts.at(check.fact), facts.at(check.in))) {
    return doubt(fmt::format("the two facts have no key in common: {}, and {}",
                             example_of(check.fact, facts.at(check.fact)),
                             example_of(check.in, facts.at(check.in))),
                 "If the check holds without faults, they have removed or stopped every key. "
                 "Otherwise compare the patterns with the output, which --out keeps.");
  }
  if (report.failed > 0 || report.examined >= check.at_least) return std::nullopt;
  return doubt(fmt::format("it has examined {}, and at_least is {}",
                           counted(report.examined, "key"), check.at_least),
               check.kind == CheckKind::in_order ? "It needs several keys in the same group."
                                                 : "Let the load run longer, or faster.");
}

std::optional<Doubt> doubt_of_reused_keys(const FactCheck& check, const Facts& facts,
                                          std::int64_t redeliveries) {
  const Fact& fact = facts.at(check.fact);
  if (fact.of_verifier || std::ssize(fact.lines()) - fact.keys() <= redeliveries)
    return std::nullopt;
  const auto is_reused = [&fact](std::size_t index) {
    return fact.find(fact.lines()[index].key).size() > 1;
  };
  const FactLine& first = fact.lines()[*std::ranges::find_if(fact.firsts(), is_reused)];
  return Doubt{
      .kind = DoubtKind::incomplete,
      .text = fmt::format("'{}' has no answer, because {} has {} more than once, such as {} at {} "
                          "and {}, so a later use can hide the loss of an earlier one",
                          check.text(), check.fact,
                          counted(std::ranges::count_if(fact.firsts(), is_reused), "key"),
                          quoted_key(first.key), duration_text(first.at_ns),
                          duration_text(fact.lines()[fact.find(first.key)[1]].at_ns)),
      .remedy =
          "Print each key once, and capture all of it. A program that restarts can put "
          "${incarnation} into its keys.",
      .expectation = check.text()};
}

std::string stages_text(const CheckReport& report) {
  std::vector<std::pair<std::string, std::int64_t>> stages(report.stages.begin(),
                                                           report.stages.end());
  std::ranges::stable_sort(stages, std::greater<>(), [](const auto& each) { return each.second; });
  if (stages.size() == 1) return std::string(words_of_stage(stages.front().first));
  std::vector<std::string> parts;
  for (const auto& [stage, count] : stages)
    parts.push_back(fmt::format("{} {}", count_text(count), words_of_stage(stage)));
  return fmt::format("{}", fmt::join(parts, "; "));
}

std::string failure_text(const CheckReport& report) {
  std::vector<std::string> keys;
  for (const FailedKey& key : report.keys) {
    if (keys.size() < kKeysInText) keys.push_back(text_of_key(key, report.check));
  }
  if (report.failed > std::ssize(keys))
    keys.push_back(count_text(report.failed - std::ssize(keys)) + " more");
  return fmt::format(
      "{}: {} of {} {} {}{}{}: {}", report.check.text(), count_text(report.failed),
      counted(report.examined, "key"), report.failed == 1 ? "is" : "are",
      failure_words(report.check.kind),
      report.broken_by_final_power_loss ? ", but only after the final power loss" : "",
      report.stages.empty() ? "" : " (" + stages_text(report) + ")", in_a_list(keys));
}

}  // namespace drydock::reports
