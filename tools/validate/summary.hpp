// The text that `drydock validate device` prints after its tests.
#pragma once

#include "tools/validate/latency.hpp"
#include "tools/validate/matching.hpp"

namespace drydock::validate {

struct Summary {
  Findings findings;
  std::vector<Comparison> targets;  // The nearest comes first.
  std::vector<Latency> latencies;
  std::optional<std::string> profile_file;  // Set if a profile was written.
};

// Returns a phrase such as "all 7 properties hold".
std::string result_phrase(const Findings& findings);
std::string summary_text(const Summary& summary, std::size_t width);

// Returns a labelled paragraph in the layout of the summary.
std::string summary_line(const std::string& label, const std::string& text, std::size_t width);

}  // namespace drydock::validate
