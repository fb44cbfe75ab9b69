#include "tools/validate/matching.hpp"

#include <algorithm>
#include <map>

#include "engine/types/nvme_targets.hpp"
#include "engine/types/present.hpp"
#include "tools/validate/simulated.hpp"

namespace drydock::validate {
namespace {

struct Case {
  const char* name;
  const char* type;  // A holds this type with key 1 when the script starts, and B has key 2.
  const char* script;
  int weight = 1;
};

constexpr int kDrainingWeight = 100;
constexpr Case kCases[] = {
    {"a preempt of a replaced key", "WE", "A replace 1 3; B preempt 2 1 WE", 1000},
    {"preempt-and-abort", "WE", "B abort 2 1 WE", 1000},
    {"a preempt of an unknown key", "WE", "B preempt 2 9 WE"},
    {"a preempt of key 0", "WE", "B preempt 2 0 WE"},
    {"a preempt without a reservation", "WE", "A release 1 WE; B preempt 2 1 WE"},
    {"a holder's preempt of a shared key", "WE", "B replace 2 1; A preempt 1 1 EA"},
    {"a holder's release of the wrong type", "WE", "A release 1 EA"},
    {"a registrant's release of the wrong type", "WE", "B release 2 EA"},
    {"the holder's unregistration", "WE", "A unregister 1"},
    {"the generation counter", "WE", "A replace 1 3; A generation; A clear 3; A generation"},
    {"a second acquire of type 5", "WEAR", "B acquire 2 WEAR"},
    {"a registrant's release of type 5", "WEAR", "B release 2 WEAR"},
    {"a preempt of all registrants", "WEAR", "B preempt 2 0 WE"},
};

Task<void> record_cases_into(Context& context, std::vector<Path*> paths,
                             std::vector<Transcript>& transcripts) {
  Session session(context, std::move(paths));
  std::vector<Transcript> recorded = co_await record_cases(session);
  transcripts = std::move(recorded);
}

}  // namespace

Task<std::vector<Transcript>> record_cases(Session& session) {
  std::vector<Transcript> transcripts;
  for (const Case& one : kCases) {
    const std::string script = std::string("A register 1; B register 2; A acquire 1 ") + one.type +
                               ";" + one.script + "; A report";
    Transcript transcript = co_await session.record(script);
    transcripts.push_back(std::move(transcript));
  }
  co_return transcripts;
}

std::vector<Comparison> compare_with_targets(const std::vector<Transcript>& device,
                                             Draining draining) {
  std::multimap<int, Comparison> by_distance;
  for (const std::string_view target : kNvmeTargets) {
    const sim::ReservationOptions options = present(sim::reservations_named(target));
    std::vector<Transcript> simulated;
    simulate({options}, [&simulated](Context& context, std::vector<Path*> paths) {
      return record_cases_into(context, std::move(paths), simulated);
    });
    Comparison comparison{.target = std::string(target)};
    int distance = 0;
    const bool aborts = options.started_commands == sim::StartedCommands::aborted;
    if (draining == (aborts ? Draining::waits : Draining::aborts)) {
      comparison.differences.emplace_back("writes in flight");
      distance += kDrainingWeight;
    }
    for (std::size_t i = 0; i < std::size(kCases); ++i) {
      if (device.at(i) == simulated[i]) continue;
      comparison.differences.emplace_back(kCases[i].name);
      distance += kCases[i].weight;
    }
    by_distance.emplace(distance, std::move(comparison));
  }
  std::vector<Comparison> comparisons;
  for (auto& entry : by_distance) comparisons.push_back(std::move(entry.second));
  return comparisons;
}

}  // namespace drydock::validate
