// What is recorded about one step of an upgrade.
#pragma once

#include <cstdint>
#include <set>
#include <string>

namespace drydock::reports {

struct UpgradeStep {
  std::int32_t fault = 0;          // An index of RunResult::faults.
  std::string release = {};        // The node's release afterwards. It is empty for a switchover.
  std::int64_t started_ns = -1;    // When the node served again, or -1.
  std::int64_t recovered_ns = -1;  // When the whole cluster worked again, or -1.
  std::string error = {};          // RocketMQ's own words, if the node ended by itself.
  std::string obstacle = {};       // What the cluster lacked, if it did not recover.
  bool timed_out = false;          // It still lacked that at the end of the step's time.
  // The next three count the acknowledged messages that fell due during the step.
  std::int64_t lost = 0;
  std::int64_t skipped = 0;
  std::int64_t unread = 0;  // They had waited for a consumer for over a minute when the run ended.
  std::set<std::string> topics = {};  // The topics of those messages.
  std::int64_t repeated = 0;          // The repeated deliveries until the next step.

  friend bool operator==(const UpgradeStep&, const UpgradeStep&) = default;
};

}  // namespace drydock::reports
