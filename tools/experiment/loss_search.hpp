// `drydock run --search`: explores the user's cluster for causes of harm that the catalogue missed.
#pragma once

#include "tools/experiment/main_job.hpp"

namespace drydock::cli {

struct SearchLimit {
  std::optional<Duration> time;
  std::optional<std::int64_t> runs;
};
// Reads a time such as "5m", or a number such as "200 runs". Throws scenarios::InputError.
SearchLimit search_limit_of(const std::string& text);

// Shrinks one example of each new cause, saves it below `directory`, and adds it to `study`, which
// must be that of `result`. Throws Interrupted and OutOfMemory.
void search_for_losses(const MainJob& job, const SearchLimit& limit, const PoolOptions& pool,
                       const std::string& directory, const reports::DrillResult& result,
                       reports::ConfStudy& study);

}  // namespace drydock::cli
