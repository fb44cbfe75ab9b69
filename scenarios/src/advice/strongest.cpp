// Searches for the cheapest cluster that loses nothing and resumes after every single fault. Each
// fix and each other mode is tried with more settings and with later releases.
#include <algorithm>
#include <ranges>

#include "scenarios/src/advice/adviser.hpp"

namespace drydock::scenarios {
namespace {

using reports::Cause;

bool is_flawed(const Observation& seen) {
  return seen.needs == 1 &&
         (!seen.is_safe() || (!seen.window && seen.harm.stays_down) ||
          std::ranges::any_of(seen.harm.causes | std::views::keys, reports::is_flaw));
}

bool fails_basic_fault(const Observations& all) {
  return std::ranges::any_of(all, [](const Observation& seen) {
    return seen.basic && (seen.may_lose || seen.harm.stays_down);
  });
}

// A change can gain only where there is a flaw. The basic faults show what a new release needs.
Entries entries_to_probe(const Observations& all) {
  Entries entries;
  for (const Observation& seen : all) {
    if (seen.basic || is_flawed(seen)) entries.insert(seen.entry);
  }
  return entries;
}

// Returns the id of the known defect behind a cause, or "" if this cluster has none.
std::string defect_behind(Cause cause, const Observations& all) {
  using enum Cause;
  static const std::map<Cause, std::string> kDefects = {
      {failed_write, "failed-flush"},          {slave_memory, "slave-memory"},
      {diverged_slave, "slave-ahead"},         {empty_slave, "empty-slave"},
      {state_files, "zeroed-state-files"},     {unwritten_records, "unwritten-records"},
      {reused_offsets, "consumers-pass-flush"}};
  for (const reports::KnownDefect& defect : all.front().experiment->facts.defects) {
    const auto known = kDefects.find(cause);
    if (known != kDefects.end() && known->second == defect.id) return defect.id;
  }
  return "";
}

reports::FaultCases flaws_in(const reports::Outlook& outlook) {
  reports::FaultCases flaws = one_per_cause(outlook.harms);
  std::erase_if(flaws, [](const auto& each) { return each.needs > 1 || !is_flaw(each.cause); });
  return flaws;
}

}  // namespace

// Lower is better: basic faults that are not survived; causes of a direct loss or an endless
// outage; those that an operator can avoid or repair; those of a later loss; hosts.
Adviser::Score Adviser::strength_of(const Observations& all) {
  Score score = {0, 0, 0, 0, hosts_of(all)};
  std::map<Cause, std::size_t> levels;
  for (const Observation& seen : all | std::views::filter(is_flawed)) {
    if (seen.basic) score[0] += (seen.is_safe() ? 0 : 1) + (seen.harm.stays_down ? 1 : 0);
    if (seen.harm.causes.empty() || (!seen.is_safe() && !seen.loses())) ++score[1];
    for (const auto& [cause, sighting] : seen.harm.causes) {
      if (!is_flaw(cause)) continue;
      const bool is_grave = loses_messages(cause) || cause == Cause::no_writes;
      std::size_t level = is_grave && !seen.avoidable ? 1 : 2;
      if (sighting.onset != reports::Onset::now) level = 3;
      std::size_t& worst = levels.try_emplace(cause, level).first->second;
      worst = std::min(worst, level);
    }
  }
  for (const auto& [cause, level] : levels) ++score.at(level);
  return score;
}

// Returns forms of `change`, of which each is stronger under these entries than those before it.
std::vector<Remedies> Adviser::stronger_forms(Remedies change, const Propose& propose,
                                              const Entries& entries) {
  const auto probe = [&](const Remedies& each) -> const Observations& {
    return under(each, SeedChoice::fresh, entries);
  };
  const auto improved = [&](Remedies each) {
    for (const Observation& seen : probe(each)) {
      if (is_flawed(seen)) each = climb(each, propose, Goal::strength, {seen.entry});
    }
    return each;
  };
  if (probe(change).empty()) return {};
  const std::set<RocketMqRelease> releases =
      later_releases(probe(change).front().experiment->drill);
  std::vector<Remedies> forms = {improved(std::move(change))};
  for (const RocketMqRelease release : releases) {
    if (std::ranges::none_of(probe(forms.back()), is_flawed)) break;
    Remedies next =
        improved(merged(forms.back(), upgrade_to(release, before_.front().experiment->drill)));
    if (score_of(probe(next), Goal::strength) < score_of(probe(forms.back()), Goal::strength))
      forms.push_back(std::move(next));
  }
  return forms;
}

// Returns the moves to the modes that no base has, with an upgrade if the release lacks the mode.
std::vector<Remedies> Adviser::moves_from(const std::vector<Remedies>& bases,
                                          const Propose& alternatives) {
  std::vector<Remedies> moves;
  for (const Remedies& upgrade :
       {Remedies(), upgrade_to(kNewestRelease, before_.front().experiment->drill)}) {
    for (const Remedies& step :
         proposed(under(upgrade, SeedChoice::fresh, {before_.front().entry}), alternatives)) {
      const auto has_it = [&step](const Remedies& each) {
        return std::ranges::count(each, step.front()) > 0;
      };
      if (step.front().of == Remedy::Of::release || std::ranges::any_of(bases, has_it) ||
          std::ranges::any_of(moves, has_it))
        continue;
      Remedies kept = for_another_mode(fix_);
      std::erase_if(kept, [](const Remedy& each) { return each.of == Remedy::Of::release; });
      moves.push_back(merged(merged(std::move(kept), upgrade), step));
    }
  }
  return moves;
}

Remedies Adviser::add_strongest(std::vector<Remedies> bases, const Propose& propose,
                                const Propose& alternatives, reports::Advice& advice) {
  const auto strength = [this](const Remedies& each) {
    return score_of(checked(each), Goal::strength);
  };
  const auto is_flawless = [this](const Remedies& each) {
    return std::ranges::none_of(checked(each), is_flawed);
  };
  if (bases.empty() || hosts_of(checked(bases.front())) > hosts_of(before_))
    bases.emplace(bases.begin());
  std::ranges::stable_sort(bases, {}, strength);
  Remedies best = strength(bases.front()) < strength({}) ? bases.front() : Remedies();
  std::map<std::string, reports::FaultCases> tried = {{"", flaws_in(advice.now)}};

  // A few entries usually show that a form is no better, so only the others get the whole check.
  // If that finds further flaws, the search continues with them.
  const auto extend = [&](const Remedies& base, Entries entries, const Propose& own) {
    for (Entries probed; probed != entries;) {
      probed = entries;
      const std::vector<Remedies> forms = stronger_forms(base, with_preventions(own), probed);
      for (const Remedies& form : forms | std::views::reverse) {
        const Observations& seen = under(form, SeedChoice::fresh, probed);
        if (!seen.empty()) tried.emplace(text_of(form), flaws_in(outlook_of(seen)));
        if (score_of(seen, Goal::strength) >= strength(best)) continue;
        if (strength(form) < strength(best)) best = form;
        if (strength(form) > score_of(seen, Goal::strength))
          entries.merge(entries_to_probe(checked(form)));
      }
    }
  };
  for (const Remedies& base : bases) {
    Observations seen = checked(base);
    tried.emplace(text_of(base), flaws_in(outlook_of(seen)));
    if (is_flawless(best) && hosts_of(seen) >= hosts_of(checked(best))) continue;
    // No release closes a gap in the settings, or replaces a missing broker.
    if (fails_basic_fault(seen) && !fails_basic_fault(checked(best))) continue;
    // A base with more direct losses than the best must first get rid of those.
    if (strength(base)[1] > strength(best)[1] && std::ranges::any_of(seen, &Observation::loses))
      std::erase_if(seen, [](const Observation& each) { return !each.basic && !each.loses(); });
    extend(base, entries_to_probe(seen), is_flawless(best) ? without_hosts(propose) : propose);
  }
  if (!is_flawless(best)) {
    const Entries entries = entries_to_probe(checked(best));
    for (const Remedies& move : moves_from(bases, alternatives)) extend(move, entries, propose);
  }

  if (!best.empty() && std::ranges::count(offered_, best) == 0) {
    advice.fixes.push_back(confirmed(best));
    offered_.push_back(best);
  }
  const auto index = static_cast<std::size_t>(std::ranges::find(offered_, best) - offered_.begin());
  reports::StrongestCluster& found = advice.strongest.emplace();
  found.clusters_tried = std::ssize(tried);
  found.obstacles = flaws_in(best.empty() ? advice.now : advice.fixes.at(index).outlook);
  found.is_flawless = is_flawless(best) && found.obstacles.empty();
  std::map<Cause, int> clusters;
  for (const reports::FaultCase& flaw : tried | std::views::values | std::views::join)
    ++clusters[flaw.cause];
  std::ranges::stable_sort(found.obstacles, std::greater<>(),
                           [&clusters](const auto& each) { return clusters[each.cause]; });
  for (reports::FaultCase& each : found.obstacles)
    each.defect = defect_behind(each.cause, checked(best));
  return best;
}

}  // namespace drydock::scenarios
