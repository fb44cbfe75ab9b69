// Compares the causes of harm in an exploration with those that the main job knows.
#pragma once

#include <string>
#include <vector>

#include "reports/verdict/cause_rows.hpp"
#include "reports/verdict/judgement.hpp"
#include "tools/batch/exploration_report.hpp"
#include "tools/experiment/main_job.hpp"

namespace drydock::cli {

// Runs the main job with its first seeds, and without its adviser. Throws Interrupted.
std::vector<reports::CauseRow> known_causes(const scenarios::ClusterOptions& options,
                                            const PoolOptions& pool);

// Returns the known causes and then the new ones. It shrinks one example of each new cause, and
// saves it below `directory`. Throws Interrupted and OutOfMemory.
std::vector<reports::FoundCause> compare_causes(const ExplorationReport& report,
                                                const std::vector<reports::CauseRow>& known,
                                                const TrialPool& pool,
                                                const std::string& directory);

// The causes qualify a pass, but do not change the status.
reports::Judgement judge_exploration(const ExplorationReport& report,
                                     const std::vector<reports::CauseRow>& known,
                                     const std::vector<reports::FoundCause>& found);

}  // namespace drydock::cli
