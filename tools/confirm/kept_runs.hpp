// Keeps the results of `drydock run --confirm` in the cache, so that a repeated command resumes.
#pragma once

#include "reports/verdict/jar_check.hpp"
#include "scenarios/src/rocketmq/java_command.hpp"

namespace drydock::cli {

// The runs of one cell. Their names depend on this program, the JDK, the jars and the scenario.
class KeptRuns {
 public:
  KeptRuns(const scenarios::RocketMqInstall& install, const scenarios::Experiment& experiment,
           const scenarios::Cell& cell);

  // Returns nothing if the file is missing or damaged.
  std::optional<reports::JarRun> find(std::uint64_t seed) const;
  // Prints a warning if the file cannot be written.
  void keep(const reports::JarRun& run) const;

 private:
  std::string file_of(std::uint64_t seed) const;

  std::string directory_;
  std::string name_;
};

}  // namespace drydock::cli
