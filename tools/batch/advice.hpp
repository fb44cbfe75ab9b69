// Simulates remedies for the symptoms of a result, so that a report recommends only what works.
#pragma once

#include <optional>
#include <string>

#include "reports/record/drill_result.hpp"
#include "scenarios/src/drill/cells.hpp"

namespace drydock::cli {

enum class Symptoms : std::uint8_t { in_summary, all };

// Repeats the worst run of each symptom with changes against its cause, and records in
// `result.remedies` the first change that works. `limit` is the text of --limit. Throws
// Interrupted.
void try_remedies(const scenarios::Experiment& experiment, Symptoms which,
                  const std::optional<std::string>& limit, reports::DrillResult& result);

}  // namespace drydock::cli
