#include "reports/render/defect_notes.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "reports/record/numbers.hpp"

namespace drydock::reports {
namespace {

constexpr std::size_t kDefectsInSummary = 3;

// Names the defects that a reader can look up, and only counts the others.
std::string defects_in_short(const std::vector<const KnownDefect*>& defects) {
  std::vector<std::string> names;
  for (const KnownDefect* const defect : defects) {
    if (defect->issue > 0) names.push_back(fmt::format("#{}", defect->issue));
  }
  if (!names.empty()) names.front().insert(0, "apache/rocketmq");
  return fmt::format("--verbose lists {}{}.", counted(std::ssize(defects), "further known defect"),
                     names.empty() ? "" : ", including " + in_a_list(names));
}

}  // namespace

std::string rated_text(const KnownDefect& defect) {
  const char* const evidence = defect.evidence == "run" ? "seen on RocketMQ"
                               : defect.simulated       ? "simulated"
                                                        : "read in the source";
  return fmt::format("{} ({}, {}): {}", defect.id, name_of(defect.severity), evidence, defect.text);
}

std::string upgrade_in_words(const DrillFacts& facts) {
  if (!facts.upgrade) return "";
  const Upgrade& upgrade = *facts.upgrade;
  return fmt::format("An upgrade to {0} removes {1}{2}; test it with --rocketmq {0}.",
                     upgrade.release, counted(std::ssize(upgrade.removes), "defect"),
                     upgrade.adds.empty() ? "" : fmt::format(" and adds {}", upgrade.adds.size()));
}

std::vector<BriefNote> defect_notes(const DrillFacts& facts,
                                    const std::vector<std::string>& risks) {
  std::vector<BriefNote> notes;
  std::vector<const KnownDefect*> others;
  for (const std::string& text : risks) {
    const auto defect = std::ranges::find(facts.defects, text, &KnownDefect::text);
    if (defect == facts.defects.end() || notes.size() < kDefectsInSummary) {
      notes.push_back({notes.empty() ? "Risk" : "", text});
    } else {
      others.push_back(&*defect);
    }
  }
  for (const KnownDefect& defect : facts.defects) {
    if (!defect.is_serious()) others.push_back(&defect);
  }
  if (others.empty()) return notes;
  const std::string upgrade = upgrade_in_words(facts);
  notes.push_back({.label = "Defects",
                   .text = defects_in_short(others) + (upgrade.empty() ? "" : " " + upgrade),
                   .stands_for_details = true});
  for (const KnownDefect* const defect : others)
    notes.push_back({defect == others.front() ? "Defects" : "", rated_text(*defect), true});
  if (!upgrade.empty()) notes.push_back({"", upgrade, true});
  return notes;
}

}  // namespace drydock::reports
