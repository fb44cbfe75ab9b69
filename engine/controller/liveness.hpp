// Which brokers one controller considers alive. Pure. The table is not replicated: brokers send
// their heartbeats to every controller, so a new leader's table is already filled.
//
// Source: DefaultBrokerHeartbeatManager. It reads the wall clock; this table uses the monotonic
// one.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "engine/controller/protocol.hpp"
#include "engine/types/time.hpp"

namespace drydock {

struct LiveBroker {
  std::string cluster_name;
  std::string broker_name;
  std::int64_t id = 0;
  std::string address;
  // The epoch and the offset are the highest that the broker has reported, not the latest.
  BrokerHeartbeat heartbeat;
  MonotonicTime alive_until;
  std::uint64_t connection = 0;  // The first heartbeat arrived on it. It is never updated.
};

class LivenessTable {
 public:
  static constexpr std::size_t kBrokersMax = 65'536;

  // Records a heartbeat. Returns false, and changes nothing, if the table is full or a live broker
  // at another address has the same identity.
  bool heartbeat(const ControllerRequest& request, std::uint64_t connection, MonotonicTime now);
  // Returns the broker if it is alive at `now`, or else null.
  const LiveBroker* alive(const std::string& cluster_name, const std::string& broker_name,
                          std::int64_t id, MonotonicTime now) const;
  bool empty() const { return brokers_.empty(); }

  // Removes and returns the brokers whose heartbeats have expired.
  std::vector<LiveBroker> expire(MonotonicTime now);
  // Removes and returns the brokers that belong to the connection.
  std::vector<LiveBroker> connection_ended(std::uint64_t connection);

 private:
  template <class Predicate>
  std::vector<LiveBroker> remove_if(Predicate predicate);

  std::map<std::tuple<std::string, std::string, std::int64_t>, LiveBroker, std::less<>> brokers_;
};

}  // namespace drydock
