#include "scenarios/src/advice/steps.hpp"

#include <algorithm>
#include <optional>

namespace drydock::scenarios {
namespace {

using reports::kDestroyedHost;

// A cluster survives a fault if it loses nothing and takes writes again.
bool fails_with_its_host(const reports::Outlook& outlook) {
  return lists(outlook.losses, kDestroyedHost) || lists(outlook.unanswered, kDestroyedHost) ||
         lists(outlook.endless, kDestroyedHost);
}

// Returns true if a destroyed host is still a problem after the first fix.
bool needs_second_step(const reports::Advice& advice) {
  return !advice.fixes.empty() && fails_with_its_host(advice.fixes.front().outlook);
}

// Returns the index of the first of the fixes with the fewest hosts that survive a destroyed host.
std::optional<std::size_t> cheapest_survivor(const std::vector<reports::Fix>& fixes) {
  std::optional<std::size_t> best;
  for (std::size_t i = 0; i < fixes.size(); ++i) {
    if (!fails_with_its_host(fixes[i].outlook) &&
        (!best || fixes[i].new_hosts < fixes[*best].new_hosts))
      best = i;
  }
  return best;
}

// Returns true if a wider search is not expected to find better steps.
bool has_its_steps(const reports::Advice& advice, Reach reach, Adviser& adviser) {
  if (reach == Reach::strongest) return true;
  if (advice.fixes.empty()) return false;
  // The strongest cluster has costs too, so it comes first only if these are less grave.
  const reports::Fix& first = advice.fixes.front();
  if (!first.start_here && (reach != Reach::modes || !adviser.has_mild_first_fix(advice)))
    return false;
  if (!needs_second_step(advice)) return true;
  const std::optional<std::size_t> second = cheapest_survivor(advice.fixes);
  return second && (reach == Reach::modes ||
                    advice.fixes[*second].new_hosts <= adviser.hosts_of_a_move(alternatives_for));
}

// Gives each step the letter of its change among `offers`, which gets the step if it lacks it.
void add_steps(const Offers& narrow, Offers& offers) {
  std::vector<std::size_t> indexes;
  if (!narrow.advice.fixes.empty()) indexes.push_back(0);
  const std::optional<std::size_t> second = cheapest_survivor(narrow.advice.fixes);
  if (needs_second_step(narrow.advice) && second) indexes.push_back(*second);
  for (const std::size_t index : indexes) {
    reports::Fix step = narrow.advice.fixes[index];
    const auto same = std::ranges::find_if(offers.changes, [&](const Remedies& change) {
      return std::ranges::is_permutation(change, narrow.changes[index]);
    });
    step.letter.assign(1, static_cast<char>('A' + (same - offers.changes.begin())));
    offers.advice.steps.push_back(step);
    if (same != offers.changes.end()) continue;
    step.best = step.start_here = false;
    offers.advice.fixes.push_back(std::move(step));
    offers.changes.push_back(narrow.changes[index]);
  }
}

}  // namespace

// An adviser learns from the changes that it tries, so each reach gets a new one. The whole search
// then has the same result whatever came before it.
Offers offers_for(const Observations& before, const Simulate& simulate, const Entries& guards,
                  bool all_fixes) {
  const auto offers_within = [&guards](Reach reach, Adviser& adviser) {
    reports::Advice advice = adviser.offer(proposals_for, alternatives_for, guards, reach);
    return Offers{std::move(advice), adviser.offered()};
  };
  Offers narrow;
  for (const Reach reach : {Reach::settings, Reach::hosts, Reach::modes, Reach::strongest}) {
    Adviser adviser(before, simulate);
    narrow = offers_within(reach, adviser);
    if (reach == Reach::strongest) all_fixes = false;
    if (has_its_steps(narrow.advice, reach, adviser)) break;
  }
  Adviser adviser(before, simulate);
  Offers offers = all_fixes ? offers_within(Reach::strongest, adviser) : narrow;
  add_steps(narrow, offers);
  return offers;
}

}  // namespace drydock::scenarios
