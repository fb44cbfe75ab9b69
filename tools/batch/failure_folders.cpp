#include "tools/batch/failure_folders.hpp"

#include <algorithm>
#include <filesystem>
#include <tuple>

#include "tools/batch/repro_file.hpp"

namespace drydock::cli {
namespace {

// The number of faults matters most, then the simulated time, and then the number of messages.
auto example_size(const scenarios::Trial& trial, const scenarios::Outcome& outcome) {
  return std::tuple(trial.plan.faults.size(), outcome.virtual_ns, outcome.acked);
}

bool is_better_example(const std::string& file, const scenarios::Shrunk& other,
                       const TrialPool& pool) {
  try {
    const ReproFile repro(file);
    const scenarios::Trial trial = repro.trial_of(repro.run(1));
    const scenarios::Outcome outcome = pool.run(trial);
    return outcome.signature == other.outcome.signature &&
           example_size(trial, outcome) < example_size(other.trial, other.outcome);
  } catch (const scenarios::InputError&) {
    return false;  // A file that cannot be replayed is not a usable example.
  }
}

}  // namespace

std::string FailureFolders::best(std::string signature) const {
  std::ranges::replace(signature, '/', '-');
  return out_ + "/" + signature;
}

void FailureFolders::save(const scenarios::Trial& trial, const scenarios::Outcome& outcome) {
  const auto [entry, is_new] = examples_.try_emplace(outcome.signature);
  Example& example = entry->second;
  if (is_new) {
    std::error_code unknown;
    example.folder = best(outcome.signature);
    if (std::filesystem::exists(example.folder + "/repro.json", unknown)) {
      example.folder += "/latest";
    }
    while (!why_failure_cannot_be_saved(example.folder).empty()) example.folder += "/latest";
  } else if (example.seed == trial.seed && example.plan == trial.plan) {
    return;
  }
  example.seed = trial.seed;
  example.plan = trial.plan;
  save_failure(example.folder, trial, outcome);
}

void FailureFolders::keep_smaller(const scenarios::Shrunk& example, const TrialPool& pool) {
  const std::string own = best(example.outcome.signature);
  std::string& folder = examples_.at(example.outcome.signature).folder;
  if (folder == own || !why_failure_cannot_be_saved(own).empty() ||
      is_better_example(own + "/repro.json", example, pool))
    return;
  save_failure(own, example.trial, example.outcome);
  std::error_code ignored;
  for (const char* name : {"/repro.json", "/drill.json", ""}) {
    std::filesystem::remove(folder + name, ignored);
  }
  folder = own;
}

}  // namespace drydock::cli
