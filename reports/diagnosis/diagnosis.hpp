// reports/diagnosis names the root cause of what a cluster's users notice, other than a lost
// message, which reports/loss explains. It reads recorded data only.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "reports/diagnosis/troubles.hpp"
#include "reports/record/drill_result.hpp"

namespace drydock::reports {

// The most serious one comes first.
enum class Symptom : std::uint8_t {
  unread,  // Messages were deleted before a consumer read them.
  skipped,
  failed_sends,
  duplicates,
  redeliveries,
  late,          // A consumer waited long for messages that a broker had.
  late_delayed,  // Delayed messages arrived long after they were due.
  slowdown,      // The topic ran below half of its rate for much longer than it was down.
  latency,
  outage,
  count_,
};
std::string_view name_of(Symptom symptom);

// Returns a number of messages, or nanoseconds for `late` and the symptoms after it. An outage that
// never ended is the largest number.
std::int64_t amount_of(Symptom symptom, const RunResult& run);
std::string amount_text(Symptom symptom, std::int64_t amount);
// Returns true if a harm of that length has lasted much longer than the run's outage.
bool outlasts_outage(std::int64_t length_ns, const RunResult& run);

// Returns true if the run's outage is only the gap between two of many slow sends.
bool was_only_slow(const RunResult& run);

// Returns the time from the fault with the longest outage to the end of the load, or 0 if it is
// not known.
std::int64_t time_waited_ns(const RunResult& run);
// Says that writes never resumed, for how long, and whether that can concern only some topics.
std::string endless_outage_text(const RunResult& run);

struct Diagnosis {
  Symptom symptom = Symptom::count_;
  std::string what;  // What happened.
  RootCause root;
  FaultIndices suspects;  // The faults that can have caused it.
  // False for what any fault brings with it, such as a few duplicates or the outage itself.
  bool notable = true;

  // Returns the faults that the diagnosis names without an experiment.
  Blame untested_blame() const;
  // Returns one sentence without its full stop: what happened, and why.
  std::string text(const Blame& blame, const RunResult& run) const;
};
std::vector<Diagnosis> diagnose(const RunResult& run);
std::optional<Diagnosis> diagnosis_of(Symptom symptom, const RunResult& run);

struct CellDiagnosis {
  const CellResult* cell = nullptr;
  const RunResult* run = nullptr;
  Diagnosis diagnosis;
};
// Returns true if an expectation about the symptom's figure has failed in the cell.
bool breaks_expectation(Symptom symptom, const CellResult& cell);
// Returns the worst run for each symptom, of the cells with the user's own settings if there are
// any. The pointers lead into `result`.
std::vector<CellDiagnosis> diagnose(const DrillResult& result);

}  // namespace drydock::reports
