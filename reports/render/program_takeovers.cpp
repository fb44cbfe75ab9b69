#include "reports/render/program_takeovers.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "reports/record/numbers.hpp"
#include "reports/verdict/judgement.hpp"

namespace drydock::reports {
namespace {

// The summary leaves out a stage that takes less than this part of its takeover.
constexpr std::int64_t kLeastShownPart = 100;

std::string_view program_words_for(DetailedStage stage) {
  switch (stage) {
    case DetailedStage::process_stop: return "the end of the old process";
    case DetailedStage::process_start: return "start";
    case DetailedStage::store_recovery: return "start and recovery";
    case DetailedStage::client_retry: return "unknown";
    default: return words_for(stage);
  }
}

std::int64_t length_ns(const ProgramTakeover& takeover) {
  return takeover.ready_ns - takeover.began_ns;
}

std::string takeover_text(const ProgramTakeover& takeover) {
  std::vector<std::string> stages;
  for (std::size_t i = 0; i < kDetailedStages; ++i) {
    if (takeover.stages_ns[i] * kLeastShownPart <= length_ns(takeover)) continue;
    stages.push_back(fmt::format("{} {}", program_words_for(static_cast<DetailedStage>(i)),
                                 duration_text(takeover.stages_ns[i])));
  }
  const std::string where = takeover.from == takeover.to
                                ? "started again on " + takeover.to
                                : fmt::format("moved from {} to {}", takeover.from, takeover.to);
  return fmt::format("{} {} in {}: {}.", takeover.program, where,
                     duration_text(length_ns(takeover)), fmt::join(stages, ", "));
}

}  // namespace

void to_json(nlohmann::json& json, const ProgramTakeover& takeover) {
  json = {{"program", takeover.program},
          {"from", takeover.from},
          {"to", takeover.to},
          {"began_ns", takeover.began_ns},
          {"ready_ns", takeover.ready_ns},
          {"stages_ns", nlohmann::json::object()}};
  for (std::size_t i = 0; i < kDetailedStages; ++i) {
    if (takeover.stages_ns[i] > 0)
      json["stages_ns"][name_of(static_cast<DetailedStage>(i))] = takeover.stages_ns[i];
  }
}

void from_json(const nlohmann::json& json, ProgramTakeover& takeover) {
  takeover = {json.at("program"), json.at("from"), json.at("to"), json.at("began_ns"),
              json.at("ready_ns")};
  for (std::size_t i = 0; i < kDetailedStages; ++i) {
    const std::string name(name_of(static_cast<DetailedStage>(i)));
    takeover.stages_ns[i] = json.at("stages_ns").value(name, std::int64_t{0});
  }
}

std::vector<BriefNote> takeover_notes(const DrillResult& result,
                                      const std::vector<const CellResult*>& cells) {
  std::vector<BriefNote> notes;
  for (const CellResult* const cell : cells) {
    std::optional<ProgramTakeover> longest;
    for (const RunResult& run : cell->runs) {
      if (!run.application || !run.application->takeovers) continue;
      for (const ProgramTakeover& each : *run.application->takeovers) {
        if (!longest || length_ns(each) > length_ns(*longest)) longest = each;
      }
    }
    if (!longest) continue;
    notes.push_back({notes.empty() ? "Takeover" : "",
                     prefix_of_cell(result, text_of(cell->id)) + takeover_text(*longest)});
  }
  return notes;
}

}  // namespace drydock::reports
