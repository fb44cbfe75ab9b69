#include "reports/delivery/ledger.hpp"

#include <map>
#include <utility>

namespace drydock::reports {

LedgerReport check_ledger(const History& history) {
  // By consumer and key. An order that is in here with none was consumed.
  std::map<std::pair<std::uint32_t, std::uint64_t>, std::int64_t> reservations;
  for (const LedgerEntry& entry : history.ledger) {
    reservations[{entry.consumer, entry.key}] += entry.what == LedgerEntry::What::reserved ? 1 : 0;
  }
  LedgerReport report;
  for (const auto& [order, count] : reservations) {
    if (count == 0) ++report.missing;
    if (count > 0) ++report.done;
    if (count > 1) ++report.twice;
  }
  return report;
}

}  // namespace drydock::reports
