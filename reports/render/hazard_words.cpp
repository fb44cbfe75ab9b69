#include "reports/render/hazard_words.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "reports/record/numbers.hpp"

namespace drydock::reports {

Outlook harms_of(const std::vector<Finding>& findings) {
  Outlook outlook;
  for (const Finding& finding : findings) {
    const StudiedFault& fault = *finding.fault;
    FaultCase each{
        .name = fault.name, .condition = fault.when, .needs = fault.needs, .hazard = fault.hazard};
    if (finding.loses()) {
      outlook.losses.push_back(each);
    } else if (!finding.harm.has_answer()) {
      outlook.unanswered.push_back(each);
    }
    if (finding.harm.stays_down && fault.tier != FaultTier::window) outlook.endless.push_back(each);
    for (const auto& [cause, seen] : finding.harm.causes) {
      each.cause = cause;
      each.onset = seen.onset;
      outlook.harms.push_back(each);
    }
  }
  return outlook;
}

FaultCases single_losses(const Outlook& outlook, bool later) {
  FaultCases cases = later ? FaultCases() : outlook.losses;
  std::ranges::copy_if(outlook.harms, std::back_inserter(cases), [later](const FaultCase& each) {
    return loses_messages(each.cause) && (each.onset != Onset::now) == later;
  });
  std::erase_if(cases, [](const FaultCase& each) { return each.needs > 1; });
  return later ? without(std::move(cases), single_losses(outlook, /*later=*/false)) : cases;
}

FaultCases without(FaultCases cases, const FaultCases& known) {
  std::erase_if(cases, [&known](const FaultCase& each) {
    return std::ranges::any_of(known, [&each](const FaultCase& other) {
      if (each.hazard.noun.empty()) return other.name == each.name;
      return other.hazard == each.hazard ||
             (other.hazard.noun == each.hazard.noun && other.hazard.detail.empty());
    });
  });
  return cases;
}

std::vector<std::string> hazard_phrases(const FaultCases& cases) {
  std::vector<std::string> phrases;
  std::vector<std::string> nouns;
  for (const FaultCase& each : cases) {
    const std::string noun =
        each.hazard.noun.empty() ? "the case that " + each.condition : each.hazard.noun;
    if (std::ranges::count(nouns, noun) > 0) continue;
    nouns.push_back(noun);
    std::vector<std::string> details;
    for (const FaultCase& other : cases) {
      if (other.hazard.noun == noun && std::ranges::count(details, other.hazard.detail) == 0)
        details.push_back(other.hazard.detail);
    }
    if (details.empty() || std::ranges::count(details, "") > 0) {
      phrases.push_back(noun);
    } else if (details.size() == 1) {
      phrases.push_back(noun + " " + details.front());
    } else if (details.size() == 2) {
      phrases.push_back(fmt::format("{} ({})", noun, fmt::join(details, ", or ")));
    } else {
      phrases.push_back(fmt::format("{} (in {} situations)", noun, details.size()));
    }
  }
  return phrases;
}

std::string hazards_in_words(const FaultCases& cases, const char* last_joint) {
  return in_a_list(hazard_phrases(cases), last_joint);
}

std::string rough_time(std::int64_t ns) {
  constexpr std::int64_t kSecondNs = 1'000'000'000;
  return ns < kSecondNs ? "under 1 s" : fmt::format("{} s", (ns + kSecondNs / 2) / kSecondNs);
}

std::string first_sentence(const std::string& text) {
  const std::size_t end = text.find(". ");
  return end == std::string::npos ? text : text.substr(0, end + 1);
}

}  // namespace drydock::reports
