// The folders in which `drydock explore` saves one example of each kind of failure.
#pragma once

#include <map>
#include <string>

#include "tools/batch/trial_pool.hpp"

namespace drydock::cli {

// Each signature has a folder below --out. If an earlier exploration left a repro.json there, this
// one works in the subfolder "latest" until it is known which example is better.
class FailureFolders {
 public:
  explicit FailureFolders(std::string out) : out_(std::move(out)) {}

  // Saves the example of its signature, unless it was already saved.
  void save(const scenarios::Trial& trial, const scenarios::Outcome& outcome);

  // Returns the folder of this exploration's example. Requires a `save` for the signature.
  const std::string& current(const std::string& signature) const {
    return examples_.at(signature).folder;
  }
  // Returns the signature's own folder. It differs from `current` while an earlier example is kept.
  std::string best(std::string signature) const;

  // Moves the final example to the signature's own folder, unless the earlier example there is
  // smaller and still has the same signature. That is decided by running it. Throws Interrupted.
  void keep_smaller(const scenarios::Shrunk& example, const TrialPool& pool);

 private:
  struct Example {
    std::string folder;
    std::uint64_t seed = 0;
    faults::Plan plan;
  };

  std::string out_;
  std::map<std::string, Example> examples_;  // By signature.
};

}  // namespace drydock::cli
