#include "tools/experiment/symptom_measure.hpp"

#include <algorithm>
#include <functional>
#include <map>

#include "reports/diagnosis/failed_sends.hpp"

namespace drydock::cli {
namespace {

using reports::Cause;
using reports::RunResult;
using reports::Symptom;

bool is_specific(Cause cause) { return cause != Cause::bare_fault && cause != Cause::unknown; }

bool has_facts_for(Cause cause, const RunResult& run) {
  return !is_specific(cause) || definition_of(cause).has_facts(run);
}

// Returns true if a stage has over half of the whole run's outage, but little of the other's.
bool has_other_stages(const RunResult& whole, const RunResult& fewer) {
  const auto& own = whole.rto.stages_of_longer_outage();
  const auto& other = fewer.rto.stages_of_longer_outage();
  if (!own || !other) return false;
  const auto* const longest = std::ranges::max_element(*own);
  const auto stage = static_cast<std::size_t>(longest - own->begin());
  // The last stage only has the time that no other one explains.
  return stage != static_cast<std::size_t>(reports::DetailedStage::client_retry) &&
         *longest > amount_of(Symptom::outage, whole) / 2 && other->at(stage) < *longest / 4;
}

std::ptrdiff_t steps_in(const RunResult& run) {
  return std::ranges::count(run.faults, false, &reports::FaultFact::breaks);
}

// A fault can end an outage that would have lasted longer, and begin one of its own. An operator's
// step is meant to do that.
bool is_other_outage(const RunResult& whole, const RunResult& fewer) {
  return amount_of(Symptom::outage, fewer) / 11 > amount_of(Symptom::outage, whole) / 10 &&
         steps_in(fewer) == steps_in(whole) && has_other_stages(whole, fewer);
}

// Counts the failed sends by their response. How a send without one ends depends on the timing.
std::map<std::string, std::int64_t> failures_in(const RunResult& run) {
  std::map<std::string, std::int64_t> counts;
  for (const reports::FailedSends& sends : run.health.failed_sends)
    counts[got_response(sends) ? sends.status : ""] += sends.count;
  return counts;
}

// Returns true if nearly as many sends fail, but a quarter of them or more in another way.
bool has_other_failures(const RunResult& whole, const RunResult& fewer) {
  std::map<std::string, std::int64_t> other = failures_in(fewer);
  std::int64_t same = 0;
  for (const auto& [status, count] : failures_in(whole)) same += std::min(count, other[status]);
  const std::int64_t all = whole.health.sends_failed();
  return fewer.health.sends_failed() >= all - all / 10 && same < all - all / 4;
}

// A fault can prevent a harm that has another cause. If the amount is similar, and the whole run
// has the facts for that cause too, it is rather the cause of the whole run that is in doubt.
bool is_other_harm(const reports::Diagnosis& found, const RunResult& whole,
                   const RunResult& fewer) {
  if (found.symptom == Symptom::outage && is_other_outage(whole, fewer)) return true;
  // A fault that leaves the length of an outage unchanged has only hidden what lasts all that time.
  const std::int64_t amount = amount_of(found.symptom, whole);
  const bool has_other_length = std::abs(amount_of(found.symptom, fewer) - amount) > amount / 50;
  const bool is_of_sends =
      found.symptom == Symptom::failed_sends ||
      ((found.symptom == Symptom::outage || found.symptom == Symptom::slowdown) &&
       has_other_length);
  if (is_of_sends && steps_in(fewer) == steps_in(whole) && has_other_failures(whole, fewer))
    return true;
  const std::optional<reports::Diagnosis> other = diagnosis_of(found.symptom, fewer);
  if (!other || other->root.cause == found.root.cause) return false;
  if (!has_facts_for(other->root.cause, whole)) return true;
  return is_specific(found.root.cause) && is_specific(other->root.cause) &&
         amount_of(found.symptom, fewer) / 2 > amount_of(found.symptom, whole);
}

// An outage is measured from a fault, so a harmless one can uncover a gap that is there anyway.
bool has_same_gap(const RunResult& whole, const RunResult& fewer) {
  if (whole.sends.empty() || fewer.sends.empty() || !fewer.fault_took_effect()) return false;
  const std::int64_t longest_ns = whole.sends.front().longest_ns;
  return longest_ns >= amount_of(Symptom::outage, whole) / 2 &&
         fewer.sends.front().longest_ns >= longest_ns - longest_ns / 10 &&
         fewer.loss.acked == whole.loss.acked &&
         fewer.health.sends_failed() == whole.health.sends_failed();
}

std::int64_t amount_left(Symptom symptom, const RunResult& whole, const RunResult& fewer) {
  if (symptom == Symptom::outage && has_same_gap(whole, fewer)) return amount_of(symptom, whole);
  // An expiry can hide a loss, whose messages then count as skipped or unread.
  if ((symptom == Symptom::skipped || symptom == Symptom::unread) && whole.loss.expired > 0) {
    const std::int64_t uncovered = std::ssize(fewer.loss.lost) - std::ssize(whole.loss.lost);
    return amount_of(symptom, fewer) + std::max<std::int64_t>(uncovered, 0);
  }
  if (symptom != Symptom::redeliveries) return amount_of(symptom, fewer);
  // Fewer faults can keep copies in the final store that the whole run counts as redeliveries.
  const std::int64_t copies = std::min(whole.loss.duplicates, fewer.loss.duplicates);
  return std::max<std::int64_t>(fewer.deliveries.again - copies, 0);
}

}  // namespace

Measure measure_of(const reports::Diagnosis& found, const RunResult& whole) {
  using enum Symptom;
  const Symptom symptom = found.symptom;
  return {std::bind_front(amount_left, symptom, std::cref(whole)),
          symptom == outage || symptom == slowdown || symptom == late,
          std::bind_front(is_other_harm, found, std::cref(whole))};
}

reports::RootCause proved_cause(const reports::Diagnosis& found, const RunResult& whole,
                                const reports::Blame& blame, const RunResult& smallest) {
  using enum Cause;
  const std::optional<reports::Diagnosis> alone = diagnosis_of(found.symptom, smallest);
  reports::RootCause plain{blame.sets.empty() ? unknown : bare_fault, ""};
  if (!alone || blame.proof == reports::Blame::Proof::any_set)
    return found.root.cause == retries ? found.root : plain;
  // The reason of an outage with other stages need not be that of this one.
  if (found.symptom == Symptom::outage && has_other_stages(whole, smallest)) return plain;
  // The whole run's text can have the facts of a fault that was ruled out, such as another disk.
  if (alone->root.cause == found.root.cause && found.root.cause != bare_fault)
    return alone->root.cause == unknown && alone->root.text.empty() ? plain : alone->root;
  const bool is_alike = amount_of(found.symptom, smallest) / 2 <= amount_of(found.symptom, whole);
  return is_alike && !alone->root.text.empty() && has_facts_for(alone->root.cause, whole)
             ? alone->root
             : plain;
}

}  // namespace drydock::cli
