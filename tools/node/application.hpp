// Checks the application of a volume: its files before it starts, and its readiness while it runs.
#pragma once

#include <optional>

#include "engine/config/configuration.hpp"
#include "engine/runtime/context.hpp"
#include "tools/node/node_conf.hpp"

namespace drydock::cli {

// Returns the settings of the volume's `broker_conf`, or the defaults if it has no such file.
// Throws InputError if a broker with these settings cannot be fenced.
BrokerConfiguration read_fenced_broker(const NodeConf& conf, const NodeVolume& volume);

// Throws InputError if the caller cannot execute a command of the volume's application, or if
// mqbroker would not read `broker_conf`.
void check_commands(const NodeConf& conf, const NodeVolume& volume);

// Returns the path at which the start script of RocketMQ looks for Java, if the caller can run
// none there or in the script's other place. Returns nothing if the application is not mqbroker.
std::optional<std::string> missing_java(const NodeApplication& application);

// Formats a command line for the log.
std::string command_text(const std::vector<std::string>& command);
// Describes how a process ended, given its status from waitpid(2).
std::string end_text(int status);

class ReadinessCommand {
 public:
  explicit ReadinessCommand(const NodeVolume& volume) : volume_(volume) {}

  // Runs the command for at most one window, and then kills its process group. A failure is logged
  // if it differs from the previous result. Errors: io_error, timed_out.
  Task<Result<void>> run(Context& context, Deadline deadline);

 private:
  const NodeVolume& volume_;
  std::string failure_;
  bool slow_ = false;
};

}  // namespace drydock::cli
