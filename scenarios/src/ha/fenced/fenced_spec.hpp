// What follows from the `fencing` of a drill's brokers: names, places and bounds.
#pragma once

#include <algorithm>
#include <string>

#include "scenarios/src/drill/drill.hpp"

namespace drydock::scenarios {

inline bool is_fenced(const Drill& drill) {
  return !drill.movable().empty() && drill.movable().front().fencing.has_value();
}

inline std::string agent_name(const std::string& host) { return "agent@" + host; }
inline std::string prober_name(const std::string& broker, const std::string& host) {
  return broker + "-prober@" + host;
}
// On both hosts. The paths of broker.conf lie below it.
inline std::string mount_point_of(const FencingSpec& fencing) { return "/" + fencing.disk; }

// The shared disk that has a broker's store except for the CommitLog, as BrokerSpec::ha_settings.
struct StoreDisk {
  std::string name;

  std::string mount_point() const { return "/" + name; }
};
// Returns null if the broker's whole store is on `fencing.disk`.
inline const StoreDisk* store_disk_of(const BrokerSpec& broker) {
  return std::any_cast<StoreDisk>(&broker.ha_settings);
}
// Returns the names of a fenced broker's disks. The first one has the CommitLog.
inline std::vector<std::string> disks_of(const BrokerSpec& broker) {
  if (!broker.fencing) return {};
  std::vector<std::string> disks = {broker.fencing->disk};
  if (const StoreDisk* const second = store_disk_of(broker)) disks.push_back(second->name);
  return disks;
}

inline const SharedDiskSpec& volume_of(const Drill& drill, const FencingSpec& fencing) {
  return *std::ranges::find(drill.shared_disks, fencing.disk, &SharedDiskSpec::name);
}

// A node reaches its own name server without a network, so health checks ask only the others.
inline bool is_health_server(const NameServerSpec& server, const BrokerSpec& broker) {
  return server.host != broker.host && server.host != broker.fencing->shadow_host;
}

// Returns true if `fencing.start` is the brokers' whole start time, for which their agents wait.
// Otherwise each seed draws the start from the timing profile, and the new process waits for it.
inline bool start_is_fixed(const Drill& drill) {
  return drill.timing.legacy || std::ranges::any_of(drill.movable(), [](const BrokerSpec& broker) {
           return broker.fencing->start_is_stated;
         });
}
inline Duration longest_start(const Drill& drill, const BrokerSpec& broker) {
  if (start_is_fixed(drill)) return broker.fencing->start;
  return longest(drill.timing.broker_start) +
         pre_touch_time(drill.timing, broker.jvm.pre_touch ? broker.jvm.heap_bytes : 0);
}

// Once faults have stopped, a node is the Master within this time. At worst a Master takes a window
// to lapse and one to stop, a dead recoverer's bit has to expire, and probes come an interval late;
// then a promotion takes its start, and for the rest less than one step may.
inline Duration masterless_bound(const Drill& drill, const BrokerSpec& broker) {
  const FencingSpec& fencing = *broker.fencing;
  return fencing.window() * 2 + fencing.interval * (fencing.recovery_misses + 1) +
         longest_start(drill, broker) + fencing.step_timeout;
}
// What comes on top if a claim was cut short.
inline Duration time_in_doubt(const FencingSpec& fencing) {
  return fencing.quiesce.value_or(Duration());
}

}  // namespace drydock::scenarios
