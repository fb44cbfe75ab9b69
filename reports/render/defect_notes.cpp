#include "reports/render/defect_notes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "reports/record/numbers.hpp"

namespace drydock::reports {
namespace {

constexpr std::size_t kDefectsInSummary = 3;

// Names the defects that have an upstream issue, the serious ones, and the worst of the rest.
std::string defects_in_short(const std::vector<const KnownDefect*>& defects) {
  std::vector<std::string> names;
  const char* project = "apache/rocketmq";
  bool among_worst = true;
  for (const KnownDefect* const defect : defects) {
    if (defect->issue > 0) {
      names.push_back(fmt::format("{}#{}", std::exchange(project, ""), defect->issue));
    } else if (among_worst) {
      names.push_back(defect->id);
    }
    among_worst = defect->is_serious();
  }
  return fmt::format("{} other known {}{} {} (see --verbose).", defects.size(),
                     defects.size() == 1 ? "defect applies" : "defects apply",
                     names.size() < defects.size() ? ", such as" : ":", in_a_list(names));
}

}  // namespace

std::string rated_text(const KnownDefect& defect) {
  const char* const world = defect.run_in == "simulator" ? " in the simulator" : "";
  const std::string evidence = !defect.run_on.empty()
                                   ? "seen on " + in_a_list(defect.run_on) + world
                               : defect.simulated ? "simulated"
                                                  : "read in the source";
  return fmt::format("{} ({}, {}): {}", defect.id, name_of(defect.severity), evidence, defect.text);
}

std::string upgrade_in_words(const DrillFacts& facts) {
  if (!facts.upgrade) return "";
  const Upgrade& upgrade = *facts.upgrade;
  std::string text =
      fmt::format("An upgrade to {} removes {}{}.", upgrade.release,
                  counted(std::ssize(upgrade.removes), "known defect"),
                  upgrade.adds.empty() ? "" : fmt::format(" and adds {}", upgrade.adds.size()));
  for (const KnownDefect& defect : upgrade.adds) {
    if (defect.is_serious())
      text += fmt::format(" New risk in {}: {}", upgrade.release, defect.text);
  }
  return text;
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
  notes.push_back({"Defects", defects_in_short(others) + (upgrade.empty() ? "" : " " + upgrade)});
  for (const KnownDefect* const defect : others) notes.push_back({"", rated_text(*defect), true});
  return notes;
}

}  // namespace drydock::reports
