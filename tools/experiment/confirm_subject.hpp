// What `drydock confirm` runs: the experiment, its selected cells and their seeds.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "engine/types/release.hpp"
#include "reports/record/conf_study.hpp"
#include "tools/experiment/confirm_options.hpp"

namespace drydock::cli {

struct CellToConfirm {
  scenarios::Cell cell;
  std::optional<std::string> obstacle = std::nullopt;  // What RocketMQ cannot reproduce.
  std::vector<std::uint64_t> real_seeds = {};
  std::vector<std::uint64_t> simulated_seeds = {};
};

struct ConfirmSubject {
  scenarios::Experiment experiment;                // Both sides run it, with the same JVM settings.
  std::vector<reports::StudiedFault> faults = {};  // Empty unless it is the main job.
  RocketMqRelease release = kDefaultRelease;
  std::vector<CellToConfirm> cells = {};
};

// Throws scenarios::InputError.
ConfirmSubject subject_to_confirm(const ConfirmOptions& options);

}  // namespace drydock::cli
