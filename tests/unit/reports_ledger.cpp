// The business ledger, on histories made by hand.
#include <gtest/gtest.h>

#include "reports/delivery/ledger.hpp"

namespace drydock::reports {
namespace {

LedgerEntry reserved(std::uint64_t key, std::uint32_t consumer = 0) {
  return {consumer, key, LedgerEntry::What::reserved};
}
LedgerEntry consumed(std::uint64_t key, std::uint32_t consumer = 0) {
  return {consumer, key, LedgerEntry::What::consumed};
}
LedgerReport check(std::vector<LedgerEntry> entries) {
  LedgerChecker checker;
  for (const LedgerEntry& entry : entries) checker.take(entry);
  return checker.report();
}

TEST(Ledger, AnOrderThatComesAgainAndIsSkippedIsDoneOnce) {
  EXPECT_EQ(check({reserved(1), consumed(1), reserved(2), consumed(2), consumed(1)}),
            (LedgerReport{.done = 2}));
}

TEST(Ledger, AnOrderThatIsConsumedWithoutAReservationIsMissing) {
  EXPECT_EQ(check({reserved(1), consumed(1), consumed(2), consumed(2)}),
            (LedgerReport{.done = 1, .missing = 1}));
}

TEST(Ledger, ALaterDeliveryMayMakeUpForIt) {
  EXPECT_EQ(check({consumed(1), reserved(1), consumed(1)}), (LedgerReport{.done = 1}));
}

TEST(Ledger, SeveralReservationsAreOneOrderDoneTwiceAlsoBeforeItIsConsumed) {
  EXPECT_EQ(check({reserved(1), reserved(1), consumed(1), reserved(2), reserved(2), reserved(2)}),
            (LedgerReport{.done = 2, .twice = 2}));
}

TEST(Ledger, EachConsumerHasItsOwnBooks) {
  EXPECT_EQ(check({reserved(1, 0), reserved(1, 1), consumed(1, 2)}),
            (LedgerReport{.done = 2, .missing = 1}));
}

}  // namespace
}  // namespace drydock::reports
