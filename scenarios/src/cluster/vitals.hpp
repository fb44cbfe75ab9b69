// Watches the cluster as an operator's monitoring would: disks, deaths, masters and routes. It also
// checks each deletion of a CommitLog file against the retention rules.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/types/events.hpp"
#include "reports/record/health.hpp"
#include "scenarios/src/cluster/nodes.hpp"

namespace drydock::scenarios {

class Cluster;

class Vitals {
 public:
  explicit Vitals(const Cluster& cluster) : cluster_(cluster) {}

  // Takes a sample if one is due.
  void tick(std::int64_t now_ns) {
    if (now_ns >= next_sample_ns_) sample(now_ns);
  }
  void broker_event(std::size_t index, EventName name, std::int64_t a, std::int64_t b);
  // Takes an event of a client or a name server.
  void route_event(EventName name, std::int64_t a);
  void error_logged(const std::string& incarnation, const std::string& line);
  void broker_ended(const Node& broker);
  void repaired(const Node& broker, const std::string& file);

  // Returns the first error that a process has logged, or an empty string.
  std::string first_error(const std::string& incarnation) const;
  // Returns that error if the broker's last exit was a failed start or a crash.
  std::optional<std::string> why_down(const Node& broker) const;

  // Returns true if the broker's settings let it delete the file that starts at `offset` now. The
  // file's age and the disk's use are measured here, not taken from the broker.
  bool may_delete(std::size_t index, std::int64_t offset);
  // Returns the offset that a slave has last reported to the running incarnation of a master.
  std::int64_t reported_by(const Node& slave) const;

  // Returns everything but the failed sends.
  reports::Health health(std::int64_t load_end_ns) const;

 private:
  struct Store {
    std::optional<std::string> fatal_error;
    std::map<std::int64_t, std::int64_t> written_ns;  // The last append, by the file's number.
    // One look at a full disk lets a broker delete a whole batch of files.
    std::int64_t forced_deletions_left = 0;
    std::int64_t full_percent = 0;                 // The use at the latest such look.
    std::map<std::int64_t, std::int64_t> reports;  // By the slave's address.
  };

  void sample(std::int64_t now_ns);
  // Returns false if the world cannot measure the broker's disk now.
  bool sample_disk(const Node& broker);
  bool has_expired(const Node& broker, std::int64_t offset);
  void add(reports::TroubleKind kind, const Node& broker, const std::string& detail);
  std::int64_t now_ns() const;

  const Cluster& cluster_;
  std::set<std::int64_t> joined_slaves_;  // The addresses of those that have reported.
  reports::Health health_;
  std::map<std::size_t, Store> stores_;              // By Node::index.
  std::map<std::string, std::string> first_errors_;  // By incarnation.
  std::int64_t next_sample_ns_ = 0;
  std::optional<std::int64_t> unwritable_since_ns_;
};

}  // namespace drydock::scenarios
