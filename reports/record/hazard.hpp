// The short name of a single fault, for lists in the main job's answer.
#pragma once

#include <string>

namespace drydock::reports {

// Entries of the catalogue that vary one fault share its noun.
struct Hazard {
  std::string noun;    // "a power loss"
  std::string detail;  // "of the whole site". It is empty for the plain fault.

  std::string words() const { return detail.empty() ? noun : noun + " " + detail; }
  friend bool operator==(const Hazard&, const Hazard&) = default;
};

}  // namespace drydock::reports
