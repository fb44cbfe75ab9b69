// The slave's side of Controller mode (AutoSwitchHAClient). After connecting, it compares its
// epochs with the master's and removes what the master lacks. Then it appends what arrives.
#pragma once

#include <memory>
#include <optional>

#include "engine/replication/autoswitch/replica_files.hpp"
#include "engine/replication/autoswitch/switch_frames.hpp"

namespace drydock {

class SwitchSlave {
 public:
  SwitchSlave(Context& context, const HaConfiguration& configuration, MessageStore& store,
              ReplicaFiles& files);

  // Sets the HA address for the next connection, and ends the pause before it.
  void set_master(std::optional<Endpoint> master);
  // Follows the master of `epoch` under the broker id `id`, until it is cancelled.
  Task<void> run(std::int64_t id, std::int32_t epoch);
  // Returns how long RocketMQ's thread would need to notice that it has to stop.
  Duration time_to_stop() const;

 private:
  // Runs one connection, and returns the pause before the next one.
  Task<Duration> follow();
  // These return false if the connection must end.
  Task<bool> take_frames();
  Task<bool> take_hello(MasterHello hello);
  Task<bool> take_transfer(LogTransfer transfer);
  Task<bool> report();
  bool refuse(const std::string& why);
  bool truncate(PhysicalOffset end);

  // Returns how much of this log stays, or nothing if it cannot follow this master.
  std::optional<PhysicalOffset> end_to_keep(const MasterHello& hello) const;
  bool hardened(BehaviourSwitch which) const {
    return store_.configuration().behaviour.hardened(which);
  }

  Context& context_;
  const HaConfiguration& configuration_;
  MessageStore& store_;
  ReplicaFiles& files_;
  Worker& worker_;
  std::int64_t id_ = 0;
  std::int32_t epoch_ = 0;
  std::optional<Endpoint> master_;
  Event master_changed_;
  std::unique_ptr<Stream> stream_;
  SwitchFrameReader frames_;
  bool shaking_hands_ = false;
  std::int32_t received_epoch_ = -1;  // The label of the last frame.
  PhysicalOffset reported_;
  PhysicalOffset flushed_to_;
  bool flush_failed_ = false;  // A later flush proves nothing.
  MonotonicTime last_write_;
  MonotonicTime last_read_;
};

}  // namespace drydock
