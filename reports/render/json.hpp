// result.json, and results as JSON there and back (shards store them in that form).
// Integers in ns and bytes; keys in the order of the alphabet, so equal results are equal bytes.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "reports/record/drill_result.hpp"

namespace drydock::reports {

// The whole of an invocation; schema: reports/result.schema.json. Ends with a line break.
// With `scenario`, the effective scenario as JSON, the result has all that is needed to repeat a
// run.
std::string render_json(const DrillResult& result, const std::string& scenario = "",
                        bool perturb = false);
// Passes the same text to `sink` in parts, and holds only one run at a time.
using TextSink = std::function<void(std::string_view)>;
void write_json(const DrillResult& result, const std::string& scenario, bool perturb,
                const TextSink& sink);
// Returns the part of that text for one run.
std::string run_in_result_json(const RunResult& run);

// One run on one line. `run_from_json(run_to_json(r)) == r`; throws on text that is no run.
std::string run_to_json(const RunResult& run);
RunResult run_from_json(const std::string& text);

}  // namespace drydock::reports
