// reports/diagnosis names the root cause of what a cluster's users notice, other than a lost
// message, which reports/loss explains. It reads recorded data only.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "reports/diagnosis/causes.hpp"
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

// Says that writes never resumed, and whether that can concern only some of the topics.
std::string endless_outage_text(const RunResult& run);

struct Diagnosis {
  Symptom symptom = Symptom::count_;
  Cause cause = Cause::fault;
  std::string text;  // One sentence without its full stop: what happened, and why.
  // False for what any fault brings with it, such as a few duplicates or the outage itself.
  bool notable = true;
  bool has_cause = true;  // If false, the run supports none of the named causes.
};
std::vector<Diagnosis> diagnose(const RunResult& run);

struct CellDiagnosis {
  const CellResult* cell = nullptr;
  const RunResult* run = nullptr;
  Diagnosis diagnosis;
};
// Returns the worst run for each symptom, of the cells with the user's own settings if there are
// any. The pointers lead into `result`.
std::vector<CellDiagnosis> diagnose(const DrillResult& result);

// Returns the simulated remedy in `result`, or else the general advice, which may be empty.
std::string remedy_of(const DrillResult& result, const Diagnosis& diagnosis);

}  // namespace drydock::reports
