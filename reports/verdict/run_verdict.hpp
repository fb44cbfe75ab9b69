// The verdict of one run.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "reports/record/drill_result.hpp"

namespace drydock::reports {

// Sets the verdict, the signature, the note, the findings and the doubts of a run from its figures.
// A verdict of `harness` stays. `stall` is set if the phase `heal` has waited in vain.
void judge_run(RunResult& run, const std::vector<Expectation>& of_its_cell,
               Demands demands = Demands::all, const std::optional<Stall>& stall = std::nullopt);

// Turns the run into one in which the simulator itself failed, with `why` as its note. It drops
// what only the final store tells. `cause` is the second part of the signature.
void give_up(RunResult& run, std::string why, std::string_view cause = "exception");

// Does the same for a run that was stopped for its memory, which is inconclusive.
void give_up_for_memory(RunResult& run, std::string why);
// The run is inconclusive, because one of its programs cannot be simulated.
void give_up_unsimulated(RunResult& run, std::string why);
// The run is inconclusive, because one of the user's programs has failed before any fault.
void give_up_for_program(RunResult& run, std::string why);

}  // namespace drydock::reports
