// The business ledger: has every order that was consumed had its effect, and only once? A broker
// can deliver every message, and the answer still be no.
//
// An order that is still on its way, or in the hands of the listener, is not missing: it will come
// again. One whose message was lost is counted by reports/loss.
#pragma once

#include "reports/record/history.hpp"
#include "reports/record/run_result.hpp"

namespace drydock::reports {

// Entries stream by; it keeps a byte for each order and consumer.
class LedgerChecker {
 public:
  void take(const LedgerEntry& entry);
  const LedgerReport& report() const { return report_; }

 private:
  enum class Order : std::uint8_t { unseen, missing, done, done_twice };

  std::vector<std::vector<Order>> books_;  // By consumer and key.
  LedgerReport report_;
};

}  // namespace drydock::reports
