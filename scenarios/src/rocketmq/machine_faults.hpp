// Recognises the failures of a JVM that come from the real machine or from the installation. They
// say nothing about RocketMQ, so they make a run inconclusive.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace drydock::scenarios {

// An object stands for one JVM. Each result is a clause with its remedy.
class MachineFaults {
 public:
  // Returns the fault that this line of the output shows.
  std::optional<std::string> take_line(std::string_view line);
  // Returns the fault that has kept the JVM from serving, after it has exited with this status.
  std::optional<std::string> failed_start(int exit_status) const;

 private:
  bool reached_rocketmq_ = false;
  std::string first_message_;  // The first line that is no warning.
};

}  // namespace drydock::scenarios
