// Accounts for every acknowledged message, for each topic and consumer group.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "reports/delivery/delivery.hpp"
#include "reports/record/run_result.hpp"

namespace drydock::reports {

// A consumer group of the drill. The history knows only those that have started.
struct DeclaredGroup {
  std::string topic;
  std::string name;
};

struct AccountFacts {
  const History& history;
  const FinalStore& store;
  const DeliveryChecker& deliveries;
  const DeliveryChecker::Skips& skips;
  const std::vector<std::uint64_t>& lost;  // The keys of lost messages, including excused ones.
  std::vector<DeclaredGroup> groups = {};
  // For each producer, the longest time for which a broker may hold its messages back.
  std::vector<std::int64_t> held_ns = {};
  std::int64_t ended_ns = 0;                            // When the consumers were stopped.
  std::function<bool(const SendRecord&)> selects = {};  // If set, only these sends count.
};

// Returns one account for each topic and group, and one for each topic without a group.
// `awaited` gets the key of each message for which a group is still waiting.
std::vector<Account> account_for_messages(const AccountFacts& facts,
                                          std::vector<std::uint64_t>* awaited = nullptr);

}  // namespace drydock::reports
