// Lists of single faults, and rounded times, for the main job's first screen.
#pragma once

#include <string>
#include <vector>

#include "reports/record/advice.hpp"
#include "reports/verdict/risks.hpp"

namespace drydock::reports {

// Returns the losses, the harms and the endless outages of the findings.
Outlook harms_of(const std::vector<Finding>& findings);

// Returns the cases in which one fault loses messages at once, or else only at a later restart or
// failover. No fault is in both lists.
FaultCases single_losses(const Outlook& outlook, bool later);

// Removes the cases that `known` has, either as they are or as variants of a plain fault.
FaultCases without(FaultCases cases, const FaultCases& known);

// Returns one phrase for each noun, such as "a power loss when idle or of the whole site". The
// plain fault stands for its variants. A case without a noun has its condition.
std::vector<std::string> hazard_phrases(const FaultCases& cases);
std::string hazards_in_words(const FaultCases& cases, const char* last_joint = " or ");

// Returns "under 1 s" or whole seconds.
std::string rough_time(std::int64_t ns);

// Returns the text up to its first full stop.
std::string first_sentence(const std::string& text);

}  // namespace drydock::reports
