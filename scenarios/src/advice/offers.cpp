// Chooses the fixes that the adviser offers, and their order.
#include <algorithm>

#include "scenarios/src/advice/adviser.hpp"

namespace drydock::scenarios {
namespace {

bool needs_host(const Remedy& remedy) {
  using enum Remedy::Of;
  return remedy.of == slaves || remedy.of == name_server || remedy.of == own_hosts;
}

// Another mode keeps a fix's way to flush and its placement, but has its own replication.
Remedies for_another_mode(Remedies change) {
  std::erase_if(change, [](const Remedy& remedy) {
    return remedy.of == Remedy::Of::slaves ||
           (remedy.of == Remedy::Of::broker_conf && !remedy.key.starts_with("flush"));
  });
  return change;
}

void widen_outages(const Observations& more, Observations& all) {
  for (Observation& seen : all) {
    const Observation* const other = named(more, seen.name);
    if (other == nullptr) continue;
    reports::Harm& harm = seen.harm;
    harm.shortest_outage_ns = std::min(harm.shortest_outage_ns, other->harm.shortest_outage_ns);
    harm.longest_outage_ns = std::max(harm.longest_outage_ns, other->harm.longest_outage_ns);
  }
}

bool shortens_an_outage(const Observations& before, const Observations& after) {
  const std::vector<reports::OutageChange> changes = outage_changes(before, after);
  return !changes.empty() && changes.front().after_ns < changes.front().before_ns;
}

}  // namespace

std::vector<Remedies> Adviser::candidates(const Propose& propose, const Propose& alternatives) {
  const Propose without_hosts = [&propose](const Problem& problem) {
    std::vector<Remedies> all = propose(problem);
    std::erase_if(all, [](const Remedies& each) { return std::ranges::any_of(each, needs_host); });
    return all;
  };
  std::vector<Remedies> all = {search({}, without_hosts, Goal::closing)};
  std::vector<Remedies> modes;
  for (const Remedies& step : proposed({before_.front()}, alternatives)) {
    if (step.front().of != Remedy::Of::release) {
      modes.push_back(step);
    } else if (Remedies change = merged(all.back(), step);
               score_of(under(change), Goal::rank) < score_of(under(all.back()), Goal::rank)) {
      all.push_back(std::move(change));
    }
  }
  for (const Goal goal : {Goal::rank, Goal::closing})
    all.push_back(search(all.back(), propose, goal));
  const Remedies base = for_another_mode(all.back());
  for (const Remedies& step : modes)
    all.push_back(search(merged(base, step), without_hosts, Goal::closing));
  all.erase(std::ranges::unique(all).begin(), all.end());
  std::erase_if(all,
                [this](const Remedies& each) { return each.empty() || checked(each).empty(); });
  return all;
}

// A loss that only the fresh seeds show may need no change at all.
void Adviser::recheck_present(const Remedies& change) {
  Entries opened;
  for (const Observation& seen : checked(change)) {
    const Observation* const was = named(before_, seen.name);
    if (seen.loses() && was != nullptr && !was->loses()) opened.insert(seen.entry);
  }
  if (opened.empty()) return;
  for (const Observation& seen : simulate_({}, SeedChoice::fresh, opened)) {
    const auto was = std::ranges::find(before_, seen.name, &Observation::name);
    if (was != before_.end() && !was->loses() && seen.loses()) *was = seen;
  }
}

// Two runs can both be longer than two others by chance. So unless an outage has tripled or fallen
// to a third, both clusters get more runs.
reports::Fix Adviser::with_confirmed_outages(const Remedies& change) {
  Observations before = before_;
  Observations after = checked(change);
  Entries doubtful;
  for (const auto& [fault, before_ns, after_ns] : outage_changes(before, after)) {
    if (std::max(before_ns, after_ns) / 3 < std::min(before_ns, after_ns))
      doubtful.insert(fault.name);
  }
  if (!doubtful.empty()) {
    widen_outages(simulate_({}, SeedChoice::spread, doubtful), before);
    const Observations& more = under(change, SeedChoice::spread, doubtful);
    widen_outages(more, after);
    // A loss counts wherever it is seen.
    for (Observation& seen : after) {
      const Observation* const other = named(more, seen.name);
      if (other == nullptr) continue;
      seen.harm.lost += other->harm.lost;
      for (const auto& [cause, sighting] : other->harm.causes)
        add_sighting(seen.harm.causes, cause, sighting);
    }
  }
  return fix_of(change, before, after);
}

// A fix must not lose more with one fault than the cluster does now. It must also do something that
// neither the cluster nor an earlier fix does.
bool Adviser::is_worth_offering(const Remedies& change, const reports::Advice& advice) {
  const Observations after = checked(change);
  const Score score = score_of(after, Goal::rank);
  if (score[0] > score_of(before_, Goal::rank)[0]) return false;
  Observations best = before_;
  reports::FaultCases closes = fix_of(change, before_, after).closes;
  for (std::size_t i = 0; i < offered_.size(); ++i) {
    if (score_of(checked(offered_[i]), Goal::rank) < score_of(best, Goal::rank))
      best = checked(offered_[i]);
    std::erase_if(closes,
                  [&](const auto& loss) { return lists(advice.fixes[i].closes, loss.name); });
  }
  const Score best_score = score_of(best, Goal::rank);
  if (score < best_score) return true;
  if (!closes.empty() && helps(change)) return true;
  return score[1] <= best_score[1] && shortens_an_outage(best, after) &&
         std::ranges::none_of(after, [](const auto& seen) { return seen.basic && seen.loses(); });
}

reports::Advice Adviser::offer(const Propose& propose, const Propose& alternatives) {
  std::vector<Remedies> all;
  // The faults prove little on a cluster that takes sends only after them.
  if (before_.front().harm.acked == 0 || before_.front().harm.send_ns > 0)
    all = candidates(propose, alternatives);
  for (const Remedies& change : all) recheck_present(change);
  const auto rank = [this](const Remedies& change) {
    return score_of(checked(change), Goal::rank);
  };
  std::ranges::stable_sort(all, {}, [&](const Remedies& change) {
    return std::pair(hosts_of(under(change)) > hosts_of(before_), rank(change));
  });
  reports::Advice advice{.now = outlook_of(before_)};
  for (const Remedies& change : all) {
    if (!is_worth_offering(change, advice)) continue;
    advice.fixes.push_back(with_confirmed_outages(change));
    advice.fixes.back().letter.push_back(static_cast<char>('A' + offered_.size()));
    offered_.push_back(change);
    if (helps(change) && (fix_.empty() || rank(change) < rank(fix_))) fix_ = change;
  }
  for (std::size_t i = 0; i < offered_.size(); ++i) advice.fixes[i].best = offered_[i] == fix_;
  add_tried(propose, advice);
  return advice;
}

}  // namespace drydock::scenarios
