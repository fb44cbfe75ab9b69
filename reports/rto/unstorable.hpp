// RocketMQ keeps answering SEND_OK after ext4 has stopped, although the messages can never reach
// the disk. Such an answer does not end an outage.
#pragma once

#include <optional>
#include <set>

#include "reports/record/history.hpp"
#include "reports/record/run_result.hpp"
#include "reports/rto/stages.hpp"

namespace drydock::reports {

struct UnstorableSends {
  // A copy of the history in which those sends have failed. It is empty if there were none.
  std::optional<History> history;
  // The brokers whose last incarnation acknowledged such a send. Their page cache still has it.
  std::set<std::size_t> brokers;
};

UnstorableSends find_unstorable_sends(const History& history, const std::vector<BrokerLife>& lives,
                                      const std::vector<StoppedFileSystem>& stops);

}  // namespace drydock::reports
