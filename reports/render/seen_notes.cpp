#include "reports/render/seen_notes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "reports/diagnosis/failed_sends.hpp"
#include "reports/record/numbers.hpp"

namespace drydock::reports {
namespace {

std::string shortened(std::string text) {
  constexpr std::size_t kBytesMax = 220;
  text.erase(text.find_last_not_of(". ") + 1);
  const std::size_t end = text.size() > kBytesMax ? text.rfind(' ', kBytesMax) : std::string::npos;
  return end == std::string::npos ? text + "." : text.substr(0, end) + " ...";
}

std::string exception_in_words(const RunResult& run) {
  std::istringstream line(run.health.first_exception);
  double seconds = 0;
  std::string process;
  std::string text;
  if (!std::getline(line >> seconds >> process >> std::ws, text)) return "";
  return fmt::format("The first new exception after a fault was in {}, at {:.1f} s of the log: {}",
                     process, seconds, shortened(text));
}

std::string refusal_in_words(const RunResult& run) {
  const FailedSends* first = nullptr;
  for (const FailedSends& sends : run.health.failed_sends) {
    if (got_response(sends) && !sends.remark.empty() &&
        (first == nullptr || sends.first_ns < first->first_ns))
      first = &sends;
  }
  if (first == nullptr) return "";
  return fmt::format("The first refusal of a send had the status {}: {}", first->status,
                     shortened(first->remark));
}

}  // namespace

std::vector<BriefNote> seen_notes(const DrillResult& result, const Explanation* first) {
  std::vector<BriefNote> notes;
  const WorldRow& world = result.facts.world_row();
  if (first != nullptr && world.rocketmq) {
    const auto run = std::ranges::find(first->cell->runs, first->seed, &RunResult::seed);
    for (const std::string& text : {exception_in_words(*run), refusal_in_words(*run)}) {
      if (!text.empty()) notes.push_back({notes.empty() ? "Seen" : "", text});
    }
  }
  if (const auto& defect = result.matching_defect) {
    notes.push_back({"Defect", fmt::format("The signs of {} match, but no run has tested that. {}",
                                           defect->id, defect->text)});
  }
  if (first != nullptr && world.traced && result.trials.empty()) {
    notes.push_back({"Next",
                     "Causes and changes are not tested on the jars. To test them, run with "
                     "--out DIR, and then: drydock why DIR/repro.json"});
  }
  return notes;
}

}  // namespace drydock::reports
