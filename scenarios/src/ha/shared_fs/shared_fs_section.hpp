// topology/brokers/NAME/shared_fs.
#pragma once

#include <any>

#include "scenarios/src/drill/json_at.hpp"
#include "scenarios/src/ha/shared_fs/lock_table.hpp"

namespace drydock::scenarios {

// The period of the servers' and the clients' loops, and so the precision of their timers.
inline constexpr Duration kLeaseStep = Duration::ms(100);

inline std::string file_server_name(const std::string& host) { return "file-server@" + host; }
inline std::string lock_client_name(const std::string& host) { return "lock-client@" + host; }

// A broker's `shared_fs`, as BrokerSpec::ha_settings.
struct SharedFsSpec {
  std::string protocol;
  std::string disk;
  std::vector<std::string> clients;  // Hosts. The broker starts on the first one.
  std::vector<std::string> servers;  // Hosts. The first one is active at the start.
  LeaseRules rules;
  Duration renewal;        // Between two renewals of a session.
  bool io_renews = false;  // Every completed read or write renews the session, too.
  bool fencing = true;     // The server refuses the I/O of a client that has lost the lock.
  Duration lock_poll = Duration::s(1);
  TimeSamples server_failover;

  std::string mount_point() const { return "/" + disk; }
};

// Needs a drill in this mode that was loaded without errors.
inline const SharedFsSpec& shared_fs_of(const Drill& drill) {
  return *std::any_cast<SharedFsSpec>(&drill.movable().front().ha_settings);
}

// Adds the file servers' hosts and the disk's profile, unless the topology gives them.
void fill_shared_fs_defaults(Json& topology, Json& movable);
SharedFsSpec read_shared_fs(const JsonAt& json, const std::string& host, const Drill& drill);
// Checks the topology, and adds the file servers and the lock clients.
void complete_shared_fs(const JsonAt& topology, Drill& drill);
// Refuses the faults that this mode does not support.
void check_shared_fs_fault(const JsonAt& json, const FaultSpec& fault, const Drill& drill);

}  // namespace drydock::scenarios
