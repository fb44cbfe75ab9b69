#include "reports/delivery/ledger.hpp"

namespace drydock::reports {

void LedgerChecker::take(const LedgerEntry& entry) {
  if (entry.consumer >= books_.size()) books_.resize(entry.consumer + 1);
  std::vector<Order>& book = books_[entry.consumer];
  if (entry.key >= book.size()) book.resize(entry.key + 1, Order::unseen);
  Order& order = book[entry.key];

  if (entry.what == LedgerEntry::What::consumed) {
    if (order != Order::unseen) return;
    order = Order::missing;
    ++report_.missing;
  } else if (order == Order::done) {
    order = Order::done_twice;
    ++report_.twice;
  } else if (order != Order::done_twice) {
    if (order == Order::missing) --report_.missing;
    order = Order::done;
    ++report_.done;
  }
}

}  // namespace drydock::reports
