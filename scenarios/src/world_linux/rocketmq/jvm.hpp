// A Java process on a host of a run, and the lines that it prints.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <fstream>
#include <string>
#include <string_view>
#include <vector>

#include "engine/linux/descriptor.hpp"
#include "scenarios/src/rocketmq/machine_faults.hpp"
#include "scenarios/src/world_linux/linux_drill_world.hpp"
#include "scenarios/src/world_linux/rocketmq/server_sockets.hpp"
#include "scenarios/src/world_linux/rocketmq_runner.hpp"

namespace drydock::scenarios {

// What all JVMs of a run share.
struct JvmEnvironment {
  // Creates the files that the JVMs need in `its_directory`.
  JvmEnvironment(const RocketMqInstall& its_install, const ScratchDirectory& its_scratch,
                 std::string its_directory);

  const RocketMqInstall& install;
  const ScratchDirectory& scratch;
  std::string directory;  // It is ROCKETMQ_HOME, and has the output of each JVM.
  // The library of host_sockets.cpp. It is in memory, because TMPDIR may be mounted with noexec.
  on_linux::OwnedDescriptor library;
};

class Jvm {
 public:
  // Starts the JVM. `arguments` are its own options, its main class and that class's arguments.
  Jvm(const JvmEnvironment& environment, const LinuxHost& host,
      const std::vector<std::string>& arguments, int cgroup = -1, const TrafficTap* tap = nullptr);
  // Kills and collects the process, unless `release` was called.
  ~Jvm();
  Jvm(const Jvm&) = delete;
  Jvm& operator=(const Jvm&) = delete;

  // Returns the process id. The caller must collect the process.
  pid_t release();
  // Returns the descriptor that is readable when `read_lines` has something to read.
  int output() const { return output_.get(); }
  // Returns the complete lines that were printed since the last call, without blocking. Throws
  // NotSimulated if one shows a fault of the machine.
  std::vector<std::string> read_lines();
  // Returns true once `read_lines` has seen the end of the output.
  bool output_ended() const { return output_ended_; }
  // Writes to standard input. The call has no effect if the process has ended.
  void write(std::string_view text);

  // Appends a line to the file that has the output.
  void log(std::string_view line);
  // Notes a line that may explain a failure later.
  void remember(const std::string& line) { failure_.remember(line); }
  // Returns the remembered line that explains a failure best.
  std::string failure() const { return failure_.text(); }
  MachineFaults& machine_faults() { return machine_faults_; }

 private:
  pid_t pid_ = 0;
  on_linux::OwnedDescriptor input_;
  on_linux::OwnedDescriptor output_;
  std::ofstream log_;
  std::string partial_line_;
  bool output_ended_ = false;
  FailureLine failure_;
  MachineFaults machine_faults_;
};

}  // namespace drydock::scenarios
