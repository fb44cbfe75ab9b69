// A path on another host. `ssh` runs `drydock validate path` there, which reads one command per
// line from its standard input and writes one answer per line.
#pragma once

#include <sys/types.h>

#include "engine/linux/descriptor.hpp"
#include "engine/linux/operations.hpp"
#include "engine/runtime/context.hpp"
#include "tools/validate/path.hpp"

namespace drydock::validate {

class RemotePath final : public Path {
 public:
  // Starts `ssh destination command`. Throws scenarios::InputError if ssh cannot be started.
  RemotePath(on_linux::Operations& operations, Worker& worker, const std::string& destination,
             const std::string& command);
  ~RemotePath() override;

  Task<std::string> run(std::string command) override;
  // Returns the last line that ssh or the remote program wrote to its standard error stream.
  std::string last_error() const;

 private:
  on_linux::Operations& operations_;
  Worker& worker_;
  on_linux::OwnedDescriptor socket_;
  on_linux::OwnedDescriptor errors_;
  pid_t ssh_ = 0;
};

// Answers the commands on the standard input, until it ends.
Task<void> serve_path(on_linux::Operations& operations, Context& context, Path& path);

}  // namespace drydock::validate
