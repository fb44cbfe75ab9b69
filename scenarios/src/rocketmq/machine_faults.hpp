// Recognises the failures of a JVM that come from the real machine or from the installation. They
// say nothing about RocketMQ, so they make a run inconclusive.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "scenarios/src/world/world.hpp"

namespace drydock::scenarios {

// An object stands for one JVM. Each result is a clause with its remedy.
class MachineFaults {
 public:
  // An upgrade to the user's own build tests that build, so a class that it lacks is its failure.
  void run_for(const ProgramSpec& spec) {
    tests_build_ = spec.upgrade != nullptr && !spec.upgrade->home.empty();
  }
  // Returns the fault that this line of the output shows.
  std::optional<std::string> take_line(std::string_view line);
  // Returns the fault that has kept the JVM from serving, after it has exited with this status.
  std::optional<std::string> failed_start(int exit_status) const;

 private:
  bool tests_build_ = false;
  bool reached_rocketmq_ = false;
  std::string first_message_;  // The first line that is no warning.
};

}  // namespace drydock::scenarios
