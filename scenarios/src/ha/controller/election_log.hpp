// Follows the elections and the SyncStateSet of one broker group through the events of its brokers
// and controllers. Brokers are identified by their names in the topology.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "engine/types/events.hpp"
#include "reports/record/failover.hpp"

namespace drydock::scenarios {

class ElectionLog {
 public:
  // A controller has given up on a broker.
  void inactive(const std::string& broker, std::int64_t now_ns) { inactive_ns_[broker] = now_ns; }
  void elected(const std::string& broker, std::int64_t epoch, std::int64_t now_ns);
  // Takes an event of one of the group's brokers.
  void broker_event(const std::string& broker, EventName name, std::int64_t a, std::int64_t b,
                    std::int64_t now_ns);

  // Returns the master of the highest epoch, which may be dead, or "" before the first election.
  const std::string& master() const { return master_; }
  // Returns the id that the controller has given to the broker.
  std::optional<std::int64_t> id_of(const std::string& broker) const;
  bool is_member(const std::string& broker) const { return members_.contains(broker); }
  // Adds an exclusion from the first election on, if the broker has never been a member.
  void report_if_never_joined(const std::string& broker, reports::FailoverReport& report) const;
  // Adds what happened after `begin_ns`. The load ended at `end_ns`.
  void report(std::int64_t begin_ns, std::int64_t end_ns, reports::FailoverReport& report) const;

 private:
  void became_master(const std::string& broker, std::int64_t epoch, std::int64_t now_ns);
  void set_changed(const std::string& master, std::int64_t member_bits, std::int64_t now_ns);
  reports::Election& election_of(const std::string& broker, std::int64_t epoch,
                                 std::int64_t now_ns);

  std::map<std::int64_t, std::string> names_;  // By broker id.
  std::map<std::string, std::int64_t> inactive_ns_;
  std::string master_;
  std::int64_t epoch_ = 0;
  std::int64_t set_epoch_ = 0;
  std::set<std::string> members_;
  std::map<std::string, ExclusionReason> proposed_;        // Since the last change of the set.
  std::map<std::int64_t, std::set<std::string>> masters_;  // By epoch.
  std::map<std::int64_t, bool> alone_;  // From each time on, whether the set had one member.
  reports::FailoverReport all_;
};

}  // namespace drydock::scenarios
