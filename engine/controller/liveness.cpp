#include "engine/controller/liveness.hpp"

namespace drydock {

bool LivenessTable::heartbeat(const ControllerRequest& request, std::uint64_t connection,
                              MonotonicTime now) {
  const auto key = std::tie(request.cluster_name, request.broker_name, request.broker_id);
  const BrokerHeartbeat& reported = request.heartbeat;
  const MonotonicTime alive_until = now + Duration::ms(reported.timeout_ms);
  const auto found = brokers_.find(key);
  const bool is_new = found == brokers_.end();
  if (is_new || found->second.address != request.broker_address) {
    if (is_new ? brokers_.size() >= kBrokersMax : found->second.alive_until >= now) return false;
    brokers_[key] = {request.cluster_name,
                     request.broker_name,
                     request.broker_id,
                     request.broker_address,
                     reported,
                     alive_until,
                     connection};
    return true;
  }
  found->second.alive_until = alive_until;
  BrokerHeartbeat& known = found->second.heartbeat;
  known.election_priority = reported.election_priority;
  if (std::tie(reported.epoch, reported.max_offset) > std::tie(known.epoch, known.max_offset)) {
    known = reported;
  }
  return true;
}

const LiveBroker* LivenessTable::alive(const std::string& cluster_name,
                                       const std::string& broker_name, std::int64_t id,
                                       MonotonicTime now) const {
  const auto found = brokers_.find(std::tie(cluster_name, broker_name, id));
  return found != brokers_.end() && found->second.alive_until >= now ? &found->second : nullptr;
}

template <class Predicate>
std::vector<LiveBroker> LivenessTable::remove_if(Predicate predicate) {
  std::vector<LiveBroker> removed;
  for (auto entry = brokers_.begin(); entry != brokers_.end();) {
    if (predicate(entry->second)) {
      removed.push_back(std::move(entry->second));
      entry = brokers_.erase(entry);
    } else {
      ++entry;
    }
  }
  return removed;
}

std::vector<LiveBroker> LivenessTable::expire(MonotonicTime now) {
  return remove_if([now](const LiveBroker& broker) { return broker.alive_until < now; });
}

std::vector<LiveBroker> LivenessTable::connection_ended(std::uint64_t connection) {
  return remove_if([=](const LiveBroker& broker) { return broker.connection == connection; });
}

}  // namespace drydock
