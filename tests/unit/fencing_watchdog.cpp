#include <gtest/gtest.h>

#include "engine/fencing/watchdog.hpp"

namespace drydock::watchdog_test {
namespace {

MonotonicTime at_ms(std::int64_t ms) { return MonotonicTime() + Duration::ms(ms); }

FenceRules rules_with(int misses) {
  return {
      .self = {1, 1}, .interval = Duration::s(1), .misses = misses, .recovery_misses = 3 * misses};
}

// Returns the earliest claim of a shadow. Its first probe is slow, and sees at time 0 a lease whose
// write began then. The next probe follows at once.
MonotonicTime earliest_claim(const FenceRules& rules, bool recovering) {
  FenceKey master{1, 0};
  master.incarnation = 1;
  master.processing = recovering;
  FenceView view;
  view.holder = view.peer = master;
  view.own = rules.self;
  StepResult probe{.view = view, .leases = {Lease{master.plain(), 1}, std::nullopt}};
  FenceMachine shadow(rules);
  while (shadow.step() != FenceStep::probe) shadow.take({});
  shadow.take(probe);
  while (shadow.take(probe) == FenceFinding::none) probe.now = probe.now + rules.interval;
  EXPECT_EQ(shadow.state(), FenceState::promoting);
  return probe.now;
}

TEST(Watchdog, ExpiresAfterTheNextRenewalAndBeforeTheEarliestClaim) {
  for (const int misses : {kWatchdogMissesMin, 5, 1'000}) {
    const FenceRules rules = rules_with(misses);
    WatchdogExpiry expiry(rules);
    expiry.lease_written(FenceStep::mark, at_ms(0), at_ms(900));
    EXPECT_LT(expiry.time(), earliest_claim(rules, true));
    EXPECT_GT(expiry.time(), earliest_claim(rules, false));
    expiry.end_recovery(at_ms(0));
    EXPECT_LT(expiry.time(), earliest_claim(rules, false));
    expiry.lease_written(FenceStep::renew, at_ms(0), at_ms(900));
    EXPECT_LT(expiry.time(), earliest_claim(rules, false));
    EXPECT_GT(expiry.time(), at_ms(1'500));
  }
}

TEST(Watchdog, OnlyAPromotionMovesAnExpiryThatHasPassed) {
  WatchdogExpiry expiry(rules_with(5));
  expiry.lease_written(FenceStep::mark, at_ms(0), at_ms(0));
  expiry.end_recovery(at_ms(0));
  expiry.lease_written(FenceStep::renew, at_ms(3'000), at_ms(4'000));
  EXPECT_EQ(expiry.time(), at_ms(3'500));
  expiry.lease_written(FenceStep::mark, at_ms(9'000), at_ms(9'000));
  EXPECT_GT(expiry.time(), at_ms(9'000));
}

}  // namespace
}  // namespace drydock::watchdog_test
