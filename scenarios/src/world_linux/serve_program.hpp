// A broker or a name server that runs as a `drydock serve` process.
#pragma once

#include <functional>

#include "faults/on_linux/child_process.hpp"
#include "scenarios/src/world_linux/child_program.hpp"

namespace drydock::scenarios {

class ServeProgram final : public ChildProgram {
 public:
  // Returns how to start a server that reports to the descriptor `channel`.
  using Launch = std::function<faults::ChildSpec(int channel)>;

  ServeProgram(std::string name, Launch launch)
      : name_(std::move(name)), launch_(std::move(launch)) {}

  pid_t start() override;
  std::vector<ChannelRecord> read() override { return read_records(channel_.get()); }
  void signalled(int number) override;
  // Throws if the server has crashed.
  std::string ended(int status) override;

 private:
  std::string name_;
  Launch launch_;
  on_linux::OwnedDescriptor channel_;
  bool killed_ = false;
  bool terminated_ = false;
};

}  // namespace drydock::scenarios
