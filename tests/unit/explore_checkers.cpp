// Stalls, coverage, properties and demands, on hand-made records.
#include <gtest/gtest.h>

#include "reports/coverage/coverage.hpp"
#include "reports/expect/expect.hpp"
#include "reports/liveness/liveness.hpp"

namespace drydock::reports {
namespace {

class Liveness : public testing::Test {
 protected:
  std::string stall(int copies = 2) const {
    const Stall found = diagnose_stall(middle, end, copies);
    return found.manner + " without " + found.missing;
  }

  ClusterLook middle{{{"a", true, true, true, 1, 900}, {"b", false, true, true, 1, 100}}};
  ClusterLook end = middle;
};

TEST_F(Liveness, ASlaveThatLagsIsStuckLivelockedOrSlow) {
  EXPECT_EQ(stall(), "stuck without copy");
  end.slave_connections = 18;
  EXPECT_EQ(stall(), "livelocked without copy");
  end.brokers[1].end_of_log = 200;
  EXPECT_EQ(stall(), "slow without copy");
}

TEST_F(Liveness, AMasterThatDoesNotServeIsStuckSlowOrLivelocked) {
  end.brokers[0].serves = false;
  EXPECT_EQ(stall(), "stuck without master");
  end.brokers[0].disk_commands = 5;
  EXPECT_EQ(stall(), "slow without master");
  end.brokers[0].lives = 4;
  EXPECT_EQ(stall(), "livelocked without master");
}

TEST_F(Liveness, ASlaveIsBlamedOnlyIfSendsWaitForIt) {
  end.brokers[1].runs = end.brokers[1].serves = false;
  EXPECT_EQ(stall(2), "stuck without slave");
  EXPECT_EQ(stall(1), "stuck without answer");
}

std::string signature_of(RunResult run, Demands demands, const std::optional<Stall>& stall = {}) {
  judge_run(run, {}, demands, stall);
  return run.signature;
}

TEST(Demands, DecideWhetherAMissedFaultAndAStallCount) {
  RunResult run;
  run.faults.emplace_back();
  const Stall stall{"slow", "copy", ""};
  EXPECT_EQ(signature_of(run, Demands::all), "inconclusive/fault-missed");
  EXPECT_EQ(signature_of(run, Demands::safety_and_progress), "");
  EXPECT_EQ(signature_of(run, Demands::safety_and_progress, stall), "liveness/slow-without-copy");
  EXPECT_EQ(signature_of(run, Demands::safety, stall), "");
  run.loss.lost.emplace_back();
  EXPECT_EQ(signature_of(run, Demands::safety, stall), "safety/acked-loss");
}

TEST(Properties, OnlyAnAlwaysThatWasFalseFailsARun) {
  RunResult run;
  run.properties[static_cast<std::size_t>(RunProperty::flush_wait_fails)] = {9, 0};
  PropertyCount& always =
      run.properties[static_cast<std::size_t>(RunProperty::copy_wait_lasts_to_deadline)];
  always = {9, 9};
  EXPECT_EQ(signature_of(run, Demands::all), "");
  always.held = 8;
  EXPECT_EQ(signature_of(run, Demands::all), "safety/copy.wait-lasts-to-deadline");
}

TEST(Coverage, AFaultMeetsThePhaseOfItsOwnBroker) {
  CoverageWatch watch;
  watch.add_broker("a", "host-a");
  watch.add_broker("b", "host-b");
  watch.event({0, "host-a", "a", EventName::process_started});
  watch.fault("1", "a");
  watch.event({0, "host-a", "a", EventName::serving_started});
  watch.fault("2", "host-b from host-a");
  watch.event({0, "host-a", "a", EventName::store_appended, 0, 100});
  watch.fault("3", "host-a");
  watch.event({0, "host-a", "a", EventName::store_flushed, 100});
  watch.event({0, "host-a", "", EventName::host_power_lost});
  const std::vector<std::string> expected = {"fault 1 recovering",
                                             "fault 2 down",
                                             "fault 3 unflushed",
                                             "state down down",
                                             "state recovering down",
                                             "state unflushed down",
                                             "state unequal down",
                                             "state idle down",
                                             "pair process.started serving.started",
                                             "pair serving.started host.power-lost"};
  EXPECT_EQ(watch.features(), expected);
}

}  // namespace
}  // namespace drydock::reports
