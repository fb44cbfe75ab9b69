// The brokers that an agent starts and stops. A program's name is that of its volume.
#pragma once

#include <map>

#include "engine/linux/descriptor.hpp"
#include "engine/linux/processes.hpp"
#include "engine/runtime/observer.hpp"
#include "tools/node/node_access.hpp"

namespace drydock::cli {

// Opens a file in the run directory for locks, and creates it if necessary. Throws InputError.
on_linux::OwnedDescriptor open_lock_file(const NodeConf& conf, const std::string& name);

// A broker outlives its agent, as in the simulation. Its keeper holds a lock on a file in the run
// directory, by which the next agent finds it.
class NodeBrokers : public on_linux::LinuxProcesses {
 public:
  NodeBrokers(on_linux::LinuxExecutor& executor, on_linux::Operations& operations,
              const NodeConf& conf, NodeUser user, Observer& observer);

  // Replaces the arguments with which the volume's broker is started, except for --epoch.
  void set_arguments(const std::string& volume, std::vector<std::string> arguments) {
    brokers_.at(volume).arguments = std::move(arguments);
  }

  Task<Result<ProcessId>> start(ProcessSpec spec) override;
  // Returns the broker's keeper, also while it is dying.
  std::optional<ProcessId> process_of(const std::string& volume);

 private:
  struct Broker {
    const NodeVolume* volume = nullptr;
    std::vector<std::string> arguments;  // For Drydock's own broker.
    on_linux::OwnedDescriptor lock;
    std::optional<ProcessId> process;
  };

  const NodeConf& conf_;
  std::string program_;  // The path is kept, because /proc/self/exe changes with an upgrade.
  NodeUser user_;
  Observer& observer_;
  std::map<std::string, Broker> brokers_;
};

}  // namespace drydock::cli
