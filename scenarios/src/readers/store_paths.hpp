// Finds where a broker keeps its store.
#pragma once

#include <string>

#include "scenarios/src/spec/conf_file.hpp"

namespace drydock::readers {

// "~" stands for the home directory.
struct StorePaths {
  std::string root;  // It has the topics, the consumer offsets and the queues.
  std::string log;   // The directories of the CommitLog, separated by commas.
};
StorePaths store_paths_of(scenarios::UserConfiguration file, RocketMqRelease release);

// Returns true if the file moves the store, but the release leaves the CommitLog in the home
// directory.
bool leaves_log_behind(const scenarios::UserConfiguration& file, RocketMqRelease release);

}  // namespace drydock::readers
